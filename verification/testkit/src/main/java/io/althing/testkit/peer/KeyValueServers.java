package io.althing.testkit.peer;

import io.althing.testkit.FreePorts;
import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/// Starts a cluster of etcd, ZooKeeper or Consul, and returns when each server knows a leader. All
/// clusters that one instance starts have the same ports.
public final class KeyValueServers {
    // The requests for the status of a server.
    public static final String ETCD_STATUS = "GET /metrics HTTP/1.0\r\n\r\n";
    public static final String ZOOKEEPER_STATUS = "srvr";
    public static final String CONSUL_STATUS = "GET /v1/status/leader HTTP/1.0\r\n\r\n";

    private final List<Integer> clientPorts;
    private final List<Integer> peerPorts;

    /// The ports for ZooKeeper's elections, or for Consul's gossip.
    private final List<Integer> thirdPorts;

    public KeyValueServers(int size) throws IOException {
        clientPorts = FreePorts.take(size);
        peerPorts = FreePorts.take(size);
        thirdPorts = FreePorts.take(size);
    }

    /// Returns the `host:port` at which a server receives replicated data.
    public String peerAddress(int server) {
        return "127.0.0.1:" + peerPorts.get(server);
    }

    public PeerServers etcd(Path folder, Path program, String... flags) throws IOException {
        var servers = new PeerServers(folder);
        for (int i = 0; i < clientPorts.size(); i++) {
            String clients = "http://127.0.0.1:" + clientPorts.get(i);
            String peers = "http://" + peerAddress(i);
            ChildProgram server = ChildProgram.of(program, "--name=m" + i, "--data-dir=m" + i)
                    .arguments("--listen-client-urls=" + clients, "--advertise-client-urls=" + clients)
                    .arguments("--listen-peer-urls=" + peers, "--initial-advertise-peer-urls=" + peers)
                    .arguments("--initial-cluster=" + joined(",", each -> "m" + each + "=http://" + peerAddress(each)))
                    .arguments(flags);
            servers.add(
                    clientPorts.get(i), server, port -> send(port, ETCD_STATUS).contains("_has_leader 1"));
        }
        return servers.awaitServing();
    }

    /// Starts the ZooKeeper that is on the class path of this JVM.
    public PeerServers zooKeeper(Path folder, String... jvmOptions) throws IOException {
        var servers = new PeerServers(folder);
        String founders = joined("\n", i -> "server." + (i + 1) + "=" + peerAddress(i) + ":" + thirdPorts.get(i));
        for (int i = 0; i < clientPorts.size(); i++) {
            Path data = Files.createDirectories(folder.toAbsolutePath().resolve("m" + i));
            Files.writeString(data.resolve("myid"), Integer.toString(i + 1));
            Path settings = Files.writeString(data.resolve("zoo.cfg"), """
                    tickTime=2000
                    initLimit=60
                    syncLimit=10
                    maxClientCnxns=0
                    admin.enableServer=false
                    dataDir=%s
                    clientPortAddress=127.0.0.1
                    clientPort=%d
                    %s
                    """.formatted(
                            data, clientPorts.get(i), clientPorts.size() == 1 ? "" : founders));
            ChildProgram server =
                    ChildProgram.java(QuorumPeerMain.class, settings.toString()).jvmOptions(jvmOptions);
            servers.add(
                    clientPorts.get(i),
                    server,
                    port -> send(port, ZOOKEEPER_STATUS).contains("Mode: "));
        }
        return servers.awaitServing();
    }

    /// Starts Consul with further settings in HCL.
    public PeerServers consul(Path folder, Path program, String settings) throws IOException {
        var servers = new PeerServers(folder);
        for (int i = 0; i < clientPorts.size(); i++) {
            String ports = "ports { http = %d, server = %d, serf_lan = %d, serf_wan = -1, dns = -1 }"
                    .formatted(clientPorts.get(i), peerPorts.get(i), thirdPorts.get(i));
            ChildProgram server = ChildProgram.of(program, "agent", "-server", "-node=m" + i, "-data-dir=m" + i)
                    .arguments("-bind=127.0.0.1", "-log-level=warn", "-bootstrap-expect=" + clientPorts.size())
                    .arguments("-retry-join=127.0.0.1:" + thirdPorts.getFirst(), "-retry-interval=1s")
                    .arguments("-hcl", ports + "\ndisable_update_check = true\n" + settings);
            servers.add(
                    clientPorts.get(i),
                    server,
                    port -> send(port, CONSUL_STATUS).contains("\"127.0.0.1:"));
        }
        return servers.awaitServing();
    }

    private String joined(String separator, IntFunction<String> part) {
        return IntStream.range(0, clientPorts.size()).mapToObj(part).collect(Collectors.joining(separator));
    }

    /// Sends a text to a port, and returns the response, or an empty string after a failure.
    public static String send(int port, String request) {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(5_000);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException _) {
            return "";
        }
    }
}
