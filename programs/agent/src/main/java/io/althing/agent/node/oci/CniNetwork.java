package io.althing.agent.node.oci;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.agent.node.runtime.NetworkRules;
import io.althing.agent.node.runtime.PodNetwork;
import io.althing.agent.node.runtime.ResolverFile;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The network of a node's pods. A network namespace is their router, and the CNI plug-in `ptp`
/// links each pod to it. The agent serves Services and the API in that namespace. All other traffic
/// leaves through `slirp4netns`, so no pod reaches the loopback ports of the machine.
final class CniNetwork implements PodNetwork {
    static final String PLUGINS = "/opt/cni/bin:/usr/lib/cni:/usr/libexec/cni";

    /// At this address, `slirp4netns` forwards queries to the resolver of the machine.
    static final ResolverFile OUTSIDE = new ResolverFile(List.of("10.88.255.3"), List.of(), List.of());

    /// Configures a pod. Only the addresses below those of Services stay local to it.
    static final String POD_SETUP = """
        ip route del local 127.0.0.0/8 table local
        ip route add local 127.0.0.0/10 dev lo table local
        echo 0 >/proc/sys/net/ipv4/ip_unprivileged_port_start
        """;

    /// Link-local addresses are blocked, because clouds serve the machine's credentials there.
    /// Traffic for a deleted pod must not leave the node either.
    private static final String ROUTER_SETUP = """
        echo 2 >/proc/sys/net/ipv4/conf/all/arp_announce
        echo 1 >/proc/sys/net/ipv4/conf/all/rp_filter
        echo 0 >/proc/sys/net/ipv4/conf/default/rp_filter
        ip route add unreachable 10.88.0.0/17
        ip route add prohibit 169.254.0.0/16
        iptables -w -t nat -A POSTROUTING -o uplink -j MASQUERADE
        """;

    private final HostPrograms programs;
    private final LinuxNamespaces router;
    private final Path configuration;
    private volatile Process uplink;
    private volatile NetworkRules rules = NetworkRules.NONE;

    CniNetwork(HostPrograms programs) throws IOException {
        this.programs = programs;
        Path directory = programs.directory();
        // The plug-in's record of the last address stays, so that an outdated endpoint does not lead to another pod.
        try (DirectoryStream<Path> reserved =
                Files.newDirectoryStream(Files.createDirectories(directory.resolve("addresses")), "10.*")) {
            for (Path each : reserved) {
                Files.delete(each);
            }
        }
        ObjectNode network = ObjectJson.object()
                .put("cniVersion", "0.4.0")
                .put("name", "addresses")
                .put("type", "ptp");
        ObjectNode addresses = network.putObject("ipam").put("type", "host-local");
        addresses.put("subnet", "10.88.0.0/17").put("dataDir", directory.toString());
        addresses.putArray("routes").addObject().put("dst", "0.0.0.0/0");
        this.configuration = Files.write(directory.resolve("cni.json"), ObjectJson.bytes(network));
        this.router = new LinuxNamespaces(
                programs, ROUTER_SETUP + "ip address add " + NAME_SERVER.getHostAddress() + "/32 dev lo");
        try {
            this.uplink = startUplink();
        } catch (IOException e) {
            router.close();
            throw e;
        }
    }

    /// Starts `slirp4netns`. It ends when its input closes, and so with the agent.
    private Process startUplink() throws IOException {
        Path log = programs.directory().resolve("uplink.log");
        String script = "exec slirp4netns --configure --cidr=10.88.255.0/24 --disable-host-loopback --enable-seccomp"
                + " --exit-fd=3 --ready-fd=4 --netns-type=path \"$0\" uplink 3<&0 4>&1 >/dev/null";
        Process process = programs.builder(List.of("sh", "-c", script, router.path("net")))
                .redirectError(log.toFile())
                .start();
        if (process.getInputStream().read() < 0) {
            throw new IOException("slirp4netns: " + Files.readString(log).strip());
        }
        return process;
    }

    void restartFailedUplink() throws IOException {
        if (!uplink.isAlive()) {
            uplink = startUplink();
        }
    }

    InetAddress attach(String podUid, LinuxNamespaces pod) throws IOException {
        String range = ObjectJson.MAPPER
                .readTree(invoke("ADD", podUid, pod))
                .at("/ips/0/address")
                .asText();
        return InetAddress.ofLiteral(range.replaceFirst("/.*", ""));
    }

    void detach(String podUid, LinuxNamespaces pod) throws IOException {
        invoke("DEL", podUid, pod);
    }

    private String invoke(String command, String podUid, LinuxNamespaces pod) throws IOException {
        return programs.run(router.enter(
                "env",
                "CNI_COMMAND=" + command,
                "CNI_CONTAINERID=" + podUid,
                "CNI_NETNS=" + pod.path("net"),
                "CNI_IFNAME=eth0",
                "CNI_PATH=" + PLUGINS,
                "sh",
                "-c",
                "exec ptp <\"$0\"",
                configuration.toString()));
    }

    @Override
    public boolean contains(String address) {
        return address.startsWith("10.88.");
    }

    @Override
    public NetworkRules rules() {
        return rules;
    }

    @Override
    public synchronized void enforce(NetworkRules next) throws IOException {
        String table = filterTable(next);
        if (!table.equals(filterTable(rules))) {
            Path file = Files.writeString(programs.directory().resolve("filter.rules"), table);
            programs.run(router.enter("sh", "-c", "exec iptables-restore --wait <\"$0\"", file.toString()));
        }
        rules = next;
    }

    /// Returns the router's rules for `iptables-restore`, which replaces the table atomically. Each
    /// team has a chain that accepts packets for the team's own pods. All other packets of the team
    /// go on to the chain `teams`, which rejects those for the pods of any team, unless a pod is shared.
    private static String filterTable(NetworkRules rules) {
        Set<String> chains = new TreeSet<>(Set.of("teams"));
        Set<String> first = new TreeSet<>();
        Set<String> last = new TreeSet<>();
        // A shared pod must be able to respond to the pods of other teams.
        last.add("-I teams -m conntrack --ctstate ESTABLISHED,RELATED --ctdir REPLY -j ACCEPT");
        List<String> teams = rules.teams().stream().sorted().toList();
        // Pods have only IPv4 addresses.
        rules.closed().stream()
                .filter(Inet4Address.class::isInstance)
                .forEach(each -> first.add("-A FORWARD -o uplink -d " + each.getHostAddress() + " -j REJECT"));
        rules.pods().forEach((address, pod) -> {
            // The name of a team can be too long for that of a chain.
            int index = teams.indexOf(NetworkRules.teamOf(pod.namespace(), rules.teams()));
            if (index >= 0) {
                String chain = "team" + index;
                chains.add(chain);
                first.add("-A " + chain + " -d " + address.getHostAddress() + " -j ACCEPT");
                if (!rules.isShared(pod.namespace(), address)) {
                    first.add("-A teams -d " + address.getHostAddress() + " -j REJECT");
                }
                last.add("-A " + chain + " -j teams");
                last.add("-A FORWARD -s " + address.getHostAddress() + " -j " + chain);
            }
        });
        return Stream.of(chains.stream().map(each -> ":" + each + " - [0:0]"), first.stream(), last.stream())
                .flatMap(lines -> lines)
                .collect(Collectors.joining("\n", "*filter\n", "\nCOMMIT\n"));
    }

    @Override
    public Socket newSocket() throws IOException {
        return router.newSocket();
    }

    @Override
    public ServerSocket newServerSocket() throws IOException {
        return router.newServerSocket();
    }

    @Override
    public DatagramSocket newDatagramSocket() throws IOException {
        return router.newDatagramSocket();
    }

    void close() {
        router.close();
        uplink.destroyForcibly();
    }
}
