package io.althing.testkit;

import io.althing.embedded.LoopbackPorts;
import io.althing.server.config.ProtocolFlags;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Records the protocols that a [TestCluster] enables, and assigns a free port to each of their
/// default listen addresses. Nacos' gRPC port is 1,000 above its HTTP port, where its clients
/// expect it.
final class ProtocolPorts {
    private static final Pattern DEFAULT_URL = Pattern.compile("(tcp|udp)://127\\.0\\.0\\.1:(\\d+)");

    private record Listener(int member, String protocol, String flag, String scheme, int port) {}

    private final List<String> protocols = new ArrayList<>();
    private final List<Listener> listeners = new ArrayList<>();
    private final Set<Integer> membersWithout = new HashSet<>();

    void enable(String protocol, int members) {
        protocols.add(protocol);
        List<ProtocolFlags.Flag> flags = ProtocolFlags.all().stream()
                .filter(flag -> flag.module().name().equals(protocol) || protocol.equals("all"))
                .filter(flag ->
                        DEFAULT_URL.matcher(flag.setting().defaultValue()).matches())
                .toList();
        for (int member = 0; member < members; member++) {
            // Flags with the same default port, such as those of DNS for TCP and UDP, share a port here too.
            Map<Integer, Integer> byDefault = new HashMap<>();
            for (ProtocolFlags.Flag flag : flags) {
                URI url = URI.create(flag.setting().defaultValue());
                if (!byDefault.containsKey(url.getPort())) {
                    assign(flag, url.getPort(), byDefault);
                }
                int port = byDefault.getOrDefault(url.getPort(), 0);
                listeners.add(new Listener(member, flag.module().name(), flag.name(), url.getScheme(), port));
            }
        }
    }

    private static void assign(ProtocolFlags.Flag flag, int defaultPort, Map<Integer, Integer> byDefault) {
        try {
            if (flag.name().equals("nacos-listen-urls")) {
                int port = LoopbackPorts.takeForNacos();
                byDefault.put(defaultPort, port);
                byDefault.put(defaultPort + LoopbackPorts.NACOS_GRPC_OFFSET, port + LoopbackPorts.NACOS_GRPC_OFFSET);
            } else {
                byDefault.put(defaultPort, LoopbackPorts.take(1).getFirst());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void disableAt(int member) {
        membersWithout.add(member);
    }

    boolean areEnabledAt(int member) {
        return !membersWithout.contains(member);
    }

    /// Returns the port that a member uses for a protocol.
    ///
    /// @param name the name of a protocol, to get its first port, or the name of a flag for a
    ///     listen address
    Optional<Integer> port(int member, String name) {
        return listeners.stream()
                .filter(each -> each.member() == member
                        && (each.protocol().equals(name)
                                || each.flag().equals(name)
                                || each.flag().equals(name + "-listen-urls")))
                .map(Listener::port)
                .findFirst();
    }

    /// Returns the flags for the protocols of a member, followed by the test's own flags.
    List<String> flags(int member, List<String> own) {
        if (protocols.isEmpty() || !areEnabledAt(member)) {
            return own.stream()
                    .filter(flag -> protocols.stream().noneMatch(name -> flag.startsWith("--" + name + "-")))
                    .toList();
        }
        List<String> flags = new ArrayList<>(List.of("--protocols=" + String.join(",", protocols)));
        listeners.stream()
                .filter(each -> each.member() == member)
                .forEach(each -> flags.add("--" + each.flag() + "=" + each.scheme() + "://127.0.0.1:" + each.port()));
        flags.addAll(own);
        return flags;
    }
}
