package io.althing.server;

import io.althing.journal.disk.LocalDisk;
import io.althing.node.MemberStartException;
import io.althing.server.config.ProtocolFlags;
import io.althing.server.config.ServerConfig;
import io.althing.server.config.UsageException;
import io.althing.server.telemetry.LogSetup;
import io.althing.store.engine.NativeLibrary;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The training run for the JVM's ahead-of-time (AOT) cache, which lets members start faster.
///
/// It runs a small cluster in one JVM for a short time. With `-XX:AOTCacheOutput`, the JVM records
/// the classes that startup and the first requests need, so that later starts do not load them from
/// jars. The run also unpacks RocksDB's native library for later starts.
final class AotTraining {
    private static final int MEMBERS = 3;
    private static final Duration READY = Duration.ofSeconds(30);

    private AotTraining() {}

    /// Starts the members, sends them requests, and stops them.
    ///
    /// @param caches the path of the AOT cache to write for `ctl`; an empty list if `ctl` gets no
    ///     cache
    static void run(List<String> caches) throws MemberStartException, UsageException {
        List<AlthingServer> servers = new ArrayList<>();
        try {
            NativeLibrary.unpack();
            Path directory = Files.createTempDirectory("althing-train");
            List<ServerConfig> configs = configs(directory);
            LogSetup.configure(configs.getFirst().logs(), "train", () -> 0);
            for (ServerConfig config : configs) {
                servers.add(start(config));
            }
            exercise(servers.stream()
                    .map(server -> address(server.clientAddresses().getFirst()))
                    .toList());
            // The protocols get a cluster of their own, in which their member is the leader.
            servers.add(start(configWithProtocols(directory)));
            useEachProtocol(servers.getLast());
            for (String cache : caches) {
                CtlTraining.record(
                        cache, address(servers.getFirst().clientAddresses().getFirst()));
            }
            servers.forEach(AlthingServer::close);
            new LocalDisk().deleteTree(directory);
        } catch (IOException e) {
            throw new MemberStartException("training failed: " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MemberStartException("training was interrupted", e);
        }
    }

    private static AlthingServer start(ServerConfig config) throws MemberStartException {
        return AlthingServer.start(config, (reason, cause) -> {
            throw new IllegalStateException(reason, cause);
        });
    }

    private static String address(InetSocketAddress address) {
        return address.getHostString() + ":" + address.getPort();
    }

    private static List<ServerConfig> configs(Path directory) throws IOException, UsageException {
        List<String> peers =
                freePorts().stream().map(port -> "http://127.0.0.1:" + port).toList();
        List<String> cluster = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
            cluster.add("train" + i + "=" + peers.get(i));
        }
        List<ServerConfig> configs = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
            configs.add(ServerConfig.of(List.of(
                    "--name=train" + i,
                    "--data-dir=" + directory.resolve("data" + i),
                    "--initial-cluster=" + String.join(",", cluster),
                    "--listen-client-urls=http://127.0.0.1:0",
                    "--listen-peer-urls=" + peers.get(i),
                    "--initial-advertise-peer-urls=" + peers.get(i))));
        }
        return configs;
    }

    private static ServerConfig configWithProtocols(Path directory) throws IOException, UsageException {
        String peer = "http://127.0.0.1:" + freePorts().getFirst();
        List<String> flags = new ArrayList<>(List.of(
                "--name=protocols",
                "--data-dir=" + directory.resolve("protocols"),
                "--initial-cluster=protocols=" + peer,
                "--listen-client-urls=http://127.0.0.1:0",
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--protocols=all"));
        for (var flag : listenFlags()) {
            flags.add("--" + flag.name() + "=" + flag.setting().defaultValue().replaceFirst("\\d+$", "0"));
        }
        return ServerConfig.of(flags);
    }

    private static List<ProtocolFlags.Flag> listenFlags() {
        return ProtocolFlags.all().stream()
                .filter(flag -> flag.setting().defaultValue().matches("\\w+://127\\.0\\.0\\.1:\\d+"))
                .toList();
    }

    private static void useEachProtocol(AlthingServer server)
            throws MemberStartException, IOException, InterruptedException {
        WaitReadyCommand.await(
                new EndpointOptions(List.of(address(server.clientAddresses().getFirst())), READY, null));
        for (FirstRequests.Request request : FirstRequests.ALL) {
            List<InetSocketAddress> addresses =
                    request.flag().isEmpty() ? server.clientAddresses() : server.protocolAddresses(request.protocol());
            // A protocol's ports for UDP and gRPC follow that for TCP.
            request.send(addresses.getFirst().getPort());
        }
        new TrainingRequests(server).send();
    }

    @SuppressWarnings("AddressSelection") // The host is a literal loopback address.
    private static List<Integer> freePorts() throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
            ServerSocket socket = new ServerSocket();
            sockets.add(socket);
            socket.bind(new InetSocketAddress("127.0.0.1", 0));
            ports.add(socket.getLocalPort());
        }
        for (ServerSocket socket : sockets) {
            socket.close();
        }
        return ports;
    }

    /// Writes a key through the JSON API, as a user of curl would.
    private static void callGateway(String address) throws MemberStartException, IOException, InterruptedException {
        HttpRequest put = HttpRequest.newBuilder(URI.create("http://" + address + "/v3/kv/put"))
                .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"YQ==\",\"value\":\"Yg==\"}"))
                .build();
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> answer = client.send(put, HttpResponse.BodyHandlers.ofString());
            if (answer.statusCode() != 200) {
                throw new MemberStartException("training failed: " + answer.body());
            }
        }
    }

    private static void exercise(List<String> addresses)
            throws MemberStartException, IOException, InterruptedException {
        EndpointOptions endpointOptions = new EndpointOptions(addresses, READY, null);
        WaitReadyCommand.await(endpointOptions);
        TrainingLoad.run(addresses);
        callGateway(addresses.getFirst());
        StandardStreams.out(new StatusCommand(endpointOptions, "").table());
    }
}
