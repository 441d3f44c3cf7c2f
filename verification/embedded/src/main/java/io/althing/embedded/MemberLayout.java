package io.althing.embedded;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Function;

/// Assigns free ports to the members of a cluster, and builds the flags of `serve` from them.
final class MemberLayout {
    /// The port for Althing's SDK and etcd's clients.
    static final String CLIENT = "etcd";

    private static final String PEER = "peer";

    /// The ports of the other protocols. The name of each begins with that of its protocol.
    /// `EmbeddedClusterTest` compares this list with the server's.
    private static final List<String> OF_PROTOCOLS = Arrays.asList(
            "apollo",
            "consul",
            "dns",
            "kubernetes",
            "nacos",
            "nacos-grpc",
            "redis",
            "rocketmq",
            "rocketmq-classic",
            "seata",
            "zookeeper");

    private final ClusterSettings settings;
    private final List<Map<String, Integer>> ports = new ArrayList<>();

    MemberLayout(ClusterSettings settings) throws IOException {
        this.settings = settings;
        for (int member = 0; member < settings.members; member++) {
            Map<String, Integer> own = new LinkedHashMap<>();
            own.put(CLIENT, LoopbackPorts.take(1).get(0));
            own.put(PEER, LoopbackPorts.take(1).get(0));
            int nacos = LoopbackPorts.takeForNacos();
            for (String name : OF_PROTOCOLS) {
                if (!isOn(name.split("-", 2)[0])) {
                    continue;
                }
                int offset = name.equals("nacos-grpc") ? LoopbackPorts.NACOS_GRPC_OFFSET : 0;
                own.put(
                        name,
                        name.startsWith("nacos")
                                ? nacos + offset
                                : LoopbackPorts.take(1).get(0));
            }
            ports.add(own);
        }
    }

    private boolean isOn(String protocol) {
        List<String> named = new ArrayList<>();
        for (String flag : settings.flags) {
            if (flag.startsWith("--protocols=")) {
                named.addAll(Arrays.asList(flag.split("=", 2)[1].split(",")));
            }
        }
        return named.isEmpty() || named.contains("all") || named.contains(protocol);
    }

    int size() {
        return ports.size();
    }

    /// Returns the names of the ports on which the members serve clients.
    List<String> names() {
        List<String> names = new ArrayList<>(ports.get(0).keySet());
        names.remove(PEER);
        return names;
    }

    int port(int member, String name) {
        Integer port = ports.get(member).get(name);
        if (port == null) {
            throw new IllegalArgumentException("the members have no port '" + name + "'. They have " + names());
        }
        return port;
    }

    /// Returns the arguments of `serve` for a member. A flag of the settings replaces that of the
    /// layout with the same name.
    ///
    /// @param listenHost the address on which the member listens
    /// @param peerHost returns the host at which the other members reach a member
    /// @param more the flags that depend on how the member runs
    List<String> arguments(int member, String listenHost, Function<Integer, String> peerHost, List<String> more) {
        StringJoiner founders = new StringJoiner(",");
        for (int each = 0; each < size(); each++) {
            founders.add("m" + each + "=http://" + peerHost.apply(each) + ":" + port(each, PEER));
        }
        List<String> flags = new ArrayList<>(Arrays.asList(
                "--name=m" + member,
                "--initial-cluster=" + founders,
                "--initial-advertise-peer-urls=http://" + peerHost.apply(member) + ":" + port(member, PEER),
                "--listen-peer-urls=http://" + listenHost + ":" + port(member, PEER),
                "--listen-client-urls=http://" + listenHost + ":" + port(member, CLIENT),
                "--protocols=all",
                // A restarted member would otherwise keep clients waiting while it warms up.
                "--warm-up=0"));
        for (String name : names()) {
            String address = "://" + listenHost + ":" + port(member, name);
            if (name.equals("dns")) {
                flags.addAll(Arrays.asList("--dns-listen-tcp=tcp" + address, "--dns-listen-udp=udp" + address));
            } else if (!name.equals(CLIENT)) {
                flags.add("--" + name + "-listen-urls=tcp" + address);
            }
        }
        if (isOn("rocketmq")) {
            // RocketMQ's own broker creates a missing topic too.
            flags.add("--rocketmq-create-topics=true");
        }
        flags.addAll(more);
        for (String own : settings.flags) {
            flags.removeIf(flag -> !flag.startsWith("--init=") && flag.startsWith(own.split("=", 2)[0] + "="));
        }
        flags.addAll(settings.flags);
        flags.add(0, "serve");
        return flags;
    }
}
