package io.althing.bench.redis;

import io.althing.bench.system.AlthingSystem;
import io.althing.bench.system.ComparedSystem;
import io.althing.bench.system.EtcdSystem;
import io.althing.bench.system.SystemApi;
import io.althing.bench.system.ZooKeeperSystem;
import io.althing.testkit.FreePorts;
import io.althing.testkit.database.DatabaseKind;
import io.althing.testkit.database.DatabaseServer;
import io.althing.testkit.redis.RespClient;
import io.althing.testkit.redis.ValkeyProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// `./althing bench --locks`: the same two measurements with the locks of each system that is
/// installed.
///
/// @param warmUp for servers in a JVM; the others warm up for as long as they are measured
public record LockComparison(Path folder, Duration warmUp, Duration measured, Consumer<String> out) {
    private static final int MEMBERS = 3;
    private static final String[] SYNCED = {"--appendonly", "yes", "--appendfsync", "always"};

    /// Returns Valkey's or Redis' server.
    ///
    /// @throws IOException if neither is installed
    static Path redisProgram() throws IOException {
        return Stream.of("valkey-server", "redis-server")
                .flatMap(name -> Stream.of(
                                System.getenv().getOrDefault("PATH", "").split(java.io.File.pathSeparator))
                        .map(each -> Path.of(each, name)))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(
                        () -> new IOException("neither valkey-server nor redis-server is on the PATH: install one"));
    }

    /// Prints a table in Markdown.
    ///
    /// @param program the folder of the built server
    public void run(Path program) throws Exception {
        out.accept("| lock | locks per second, " + LockFigures.CLIENTS
                + " clients | hand-over, p50 ms | p99 ms |\n|---|---|---|---|");
        althing(program);
        redis("Redis, not synced", 1);
        redis("Redis, `appendfsync always`", 1, SYNCED);
        redis("Redlock on three such servers", MEMBERS, SYNCED);
        peer("etcd, three members", EtcdSystem.installed(), PeerLocks.Etcd::new);
        peer("ZooKeeper with Curator, three members", new ZooKeeperSystem(), PeerLocks.ZooKeeper::new);
        Optional<String> missing = DatabaseKind.missing(DatabaseKind.MARIADB);
        if (missing.isPresent()) {
            out.accept("MariaDB is skipped: " + missing.get());
            return;
        }
        try (var database = DatabaseServer.start(DatabaseKind.MARIADB)) {
            measure("unique key in one MariaDB, synced", measured, _ -> new PeerLocks.UniqueKey(database.url()));
        }
    }

    private void measure(String system, Duration warming, LockFigures.Connector connector) throws Exception {
        out.accept(LockFigures.measure(connector, warming, measured).row(system));
    }

    /// Clients of Sentinels use the leader.
    private void althing(Path program) throws Exception {
        List<Integer> ports = FreePorts.take(MEMBERS);
        String advertised = IntStream.range(0, MEMBERS)
                .mapToObj(i -> "m" + (i + 1) + "=127.0.0.1:" + ports.get(i))
                .collect(Collectors.joining(","));
        IntFunction<List<String>> flags = i -> List.of(
                "--protocols=redis",
                "--redis-listen-urls=tcp://127.0.0.1:" + ports.get(i),
                "--redis-advertised-addresses=" + advertised);
        try (var _ = new AlthingSystem(program, SystemApi.ALTHING, List.of())
                        .start(Files.createDirectories(folder.resolve("althing")), MEMBERS, flags);
                var sentinel = new RespClient(ports.getFirst())) {
            int leader = Integer.parseInt(
                    sentinel.run("SENTINEL GET-MASTER-ADDR-BY-NAME mymaster").replaceAll(".*\\$(\\d+)]", "$1"));
            measure("Althing with Redis' protocol, three members", warmUp, _ -> new RespLocks(List.of(leader)));
        }
    }

    void redis(String system, int count, String... options) throws Exception {
        var servers = new ArrayList<ValkeyProcess>();
        try {
            for (int i = 0; i < count; i++) {
                servers.add(ValkeyProcess.start(redisProgram(), Files.createTempDirectory(folder, "redis"), options));
            }
            measure(
                    system,
                    measured,
                    _ -> new RespLocks(servers.stream().map(ValkeyProcess::port).toList()));
        } finally {
            servers.forEach(ValkeyProcess::close);
        }
    }

    private void peer(String system, ComparedSystem peer, Function<String, NamedLocks> connect) throws Exception {
        Optional<String> missing = peer.unavailableReason();
        if (missing.isPresent()) {
            out.accept(peer.name() + " is skipped: " + missing.get());
            return;
        }
        try (var cluster = peer.start(Files.createDirectories(folder.resolve(peer.name())), MEMBERS)) {
            Duration warming = peer instanceof ZooKeeperSystem ? warmUp : measured;
            measure(system, warming, number -> connect.apply(cluster.endpoints().get(number % MEMBERS)));
        }
    }
}
