package io.althing.testkit.process;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Runs HAProxy in front of the members, for clients that accept only one address. It uses the
/// configuration from docs/operate/rolling-restart.md.
public final class LoadBalancer {
    private LoadBalancer() {}

    /// Starts HAProxy on a loopback port, and returns when it accepts connections.
    ///
    /// @param addresses `host:port` of each member, to which connections are forwarded
    /// @param endpoints the client URL of each member, for the health check
    public static ForeignServer start(Path folder, int port, List<String> addresses, List<URI> endpoints)
            throws IOException {
        var configuration = new StringBuilder("""
            listen althing
              bind 127.0.0.1:%d
              mode tcp
              timeout connect 2s
              timeout client 1h
              timeout server 1h
              retries 3
              option redispatch 1
              option httpchk GET /readyz
            """.formatted(port));
        for (int member = 0; member < addresses.size(); member++) {
            configuration.append("  server m%d %s check port %d inter 1s\n"
                    .formatted(
                            member, addresses.get(member), endpoints.get(member).getPort()));
        }
        Files.writeString(folder.resolve("haproxy.cfg"), configuration);
        return ForeignServer.start(folder, port, "haproxy", "-db", "-f", "haproxy.cfg");
    }
}
