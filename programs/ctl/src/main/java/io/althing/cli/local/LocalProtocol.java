package io.althing.cli.local;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// The protocols besides etcd's that members on this machine serve: their ports at m1, and how
/// their clients are given the addresses of several members.
public enum LocalProtocol {
    ZOOKEEPER("connect string ", "", ",", 2181),
    CONSUL("CONSUL_HTTP_ADDR=", "", " or ", 8500),
    DNS("name server ", "", " or ", 8600),
    APOLLO("apollo.meta=", "http://", ",", 8080),
    NACOS("serverAddr=", "", ",", 8848, 9848),
    KUBERNETES("ctl kubeconfig: ", "https://", " or ", 6443),
    SEATA("grouplist=", "", ";", 8091),
    REDIS("redis-cli -u ", "redis://", " or ", 6379),
    ROCKETMQ("endpoints ", "", ";", 8081, 9876);

    private final String setting;
    private final String scheme;
    private final String separator;
    private final List<Integer> ports;

    LocalProtocol(String setting, String scheme, String separator, Integer... ports) {
        this.setting = setting;
        this.scheme = scheme;
        this.separator = separator;
        this.ports = List.of(ports);
    }

    /// Returns its name in flags and logs.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    List<Integer> ports(LocalMember member) {
        return ports.stream().map(port -> port + member.portOffset()).toList();
    }

    /// Returns addresses as the clients expect them.
    public String join(List<String> addresses) {
        return addresses.stream().map(scheme::concat).collect(Collectors.joining(separator));
    }

    /// Returns the setting that points the clients of a protocol, which may be a plugin's, to the
    /// addresses.
    static String setting(String label, List<String> addresses) {
        for (LocalProtocol protocol : values()) {
            if (protocol.label().equals(label)) {
                return protocol.setting + protocol.join(addresses);
            }
        }
        return String.join(",", addresses);
    }
}
