package io.althing.agent.node.oci;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.agent.node.runtime.PodFiles;
import io.althing.agent.node.runtime.PodNetwork;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The network of a node's pods. A network namespace is their router, and the CNI plug-in `ptp`
/// links each pod to it. The agent serves Services and the API in that namespace. All other traffic
/// leaves through `slirp4netns`, so no pod reaches the loopback ports of the machine.
final class CniNetwork implements PodNetwork {
    static final String PLUGINS = "/opt/cni/bin:/usr/lib/cni:/usr/libexec/cni";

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
    private final Path resolver;
    private volatile Process uplink;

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
        this.resolver = Files.writeString(directory.resolve("resolv.conf"), "nameserver 10.88.255.3\n");
        PodFiles.setMode(resolver, "rw-r--r--");
        this.router = new LinuxNamespaces(programs, ROUTER_SETUP);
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

    /// Returns the file that pods see as `/etc/resolv.conf`. It leads to the machine's resolver.
    Path resolver() {
        return resolver;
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
    public Socket newSocket() throws IOException {
        return router.newSocket();
    }

    @Override
    public ServerSocket newServerSocket() throws IOException {
        return router.newServerSocket();
    }

    void close() {
        router.close();
        uplink.destroyForcibly();
    }
}
