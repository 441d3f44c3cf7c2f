package io.althing.architecture.generated;

import static io.althing.architecture.generated.DeclaredPort.capitals;

import io.althing.platform.ProtocolModule;
import io.althing.platform.settings.ProtocolPort;
import java.util.ArrayList;
import java.util.List;

/// The generated lines of the Compose file. A protocol is on if the variable `NAME_PORT` is set.
final class ComposeSections {
    private static final int CLIENT_PORT = 2379;
    private static final String HOST = "${ADVERTISED_HOST:-127.0.0.1}";

    private ComposeSections() {}

    static List<String> variables() {
        List<String> lines = new ArrayList<>();
        for (ProtocolModule protocol : DeclaredPort.protocols()) {
            if (protocol.ports().isEmpty()) {
                lines.add(mainVariable(protocol) + "=" + CLIENT_PORT);
            }
            DeclaredPort.of(protocol).forEach(port -> lines.add(variable(port) + "=" + port.number()));
        }
        return lines.stream().distinct().toList();
    }

    static List<String> settings() {
        List<String> lines = new ArrayList<>(List.of("ETCD_PROTOCOLS: \"\\"));
        DeclaredPort.protocols().forEach(each -> lines.add("  " + ifOn(each, each.name() + ",") + "\\"));
        lines.add("  \"");
        for (DeclaredPort port : DeclaredPort.all()) {
            // UDP has no TLS, so such a protocol cannot refuse unencrypted clients.
            if (port.protocol().ports().stream().noneMatch(ProtocolPort::isUdp)) {
                String url = "${%1$s_TRANSPORT:+${%1$s_TRANSPORT}://0.0.0.0:%2$d}"
                        .formatted(capitals(port.protocol().name()), port.number());
                lines.add(setting(port.flag(), ifOn(port.protocol(), url)));
            }
        }
        return lines;
    }

    /// Returns the setting that names the published ports of a member.
    ///
    /// @param digit what precedes the ports of m1 at this member
    static List<String> publishedAt(String digit, int clientPort) {
        List<String> lines = new ArrayList<>();
        lines.add(setting("published-at", "\"etcd@" + HOST + ":" + clientPort + "\\"));
        for (DeclaredPort port : DeclaredPort.all()) {
            String entry = "," + port.port().label(port.protocol().name()) + "@" + HOST + ":" + digit + published(port);
            lines.add("  " + ifOn(port.protocol(), entry) + "\\");
        }
        lines.add("  \"");
        return lines;
    }

    /// @param digit what precedes the ports of m1 at this member
    static List<String> ports(String digit) {
        return DeclaredPort.all().stream()
                .map(port -> "- ${BIND_ADDRESS:-127.0.0.1}:%s:%s"
                        .formatted(ifOn(port.protocol(), digit + published(port)), port.inDocker()))
                .toList();
    }

    private static String setting(String flag, String value) {
        return "ETCD_" + capitals(flag) + ": " + value;
    }

    private static String ifOn(ProtocolModule protocol, String text) {
        return "${" + mainVariable(protocol) + ":+" + text + "}";
    }

    private static String published(DeclaredPort port) {
        return "${" + variable(port) + (isMain(port) ? "" : ":-" + port.number()) + "}";
    }

    private static String variable(DeclaredPort port) {
        return isMain(port) ? mainVariable(port.protocol()) : capitals(port.shortFlag()) + "_PORT";
    }

    private static String mainVariable(ProtocolModule protocol) {
        return capitals(protocol.name()) + "_PORT";
    }

    private static boolean isMain(DeclaredPort port) {
        return port.number() == port.protocol().ports().getFirst().number();
    }
}
