package io.althing.acceptance.reach;

/// A way in which clients reach the members: one column of docs/reference/reachability.md.
public enum Way {
    DIRECT("direct"),
    IPV6("IPv6"),
    SAME_PORT("same port"),
    OTHER_PORT("other port"),
    SIBLING("sibling"),
    SERVICE("Service"),
    BALANCER("TCP balancer"),
    PROXY_PROTOCOL("PROXY protocol"),
    HTTP_PROXY("HTTP proxy");

    final String heading;

    Way(String heading) {
        this.heading = heading;
    }
}
