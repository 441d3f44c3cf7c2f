package io.althing.bench;

import io.althing.bench.system.PeerSystems;
import io.althing.testkit.Relay;
import io.althing.testkit.TestCluster;
import io.althing.testkit.redis.RespClient;
import io.althing.testkit.redis.ValkeyProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/// Implements `./althing bench redis-failover`. It runs the same clients and the same fault first
/// on Redis with a replica, and then on three members of Althing. The fault cuts client A's server
/// off from the others, and another server takes over.
final class FailoverComparison {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /// The clients that were granted the lock, and the ids that clients received.
    record Observed(List<String> holders, List<String> ids) {
        boolean repeatsAnId() {
            return ids.stream().distinct().count() < ids.size();
        }
    }

    private final Consumer<String> out;
    private final Observed observed = new Observed(new ArrayList<>(), new ArrayList<>());

    private FailoverComparison(Consumer<String> out) {
        this.out = out;
    }

    /// Runs both scenarios and prints their events. Returns the observations for Redis and for
    /// Althing, in that order.
    static List<Observed> observe(Path folder, Consumer<String> out) throws Exception {
        return List.of(new FailoverComparison(out).onRedis(folder), new FailoverComparison(out).onAlthing());
    }

    private Observed onRedis(Path folder) throws Exception {
        out.accept("Redis with a replica, both with appendfsync always");
        Path program = PeerSystems.redisProgram();
        String[] options = {"--appendonly", "yes", "--appendfsync", "always", "--repl-diskless-sync-delay", "0"};
        try (var primary = ValkeyProcess.start(program, folder.resolve("primary"), options);
                var replica = ValkeyProcess.start(program, folder.resolve("replica"), options);
                var link = new Relay(URI.create("tcp://127.0.0.1:" + primary.port()));
                var operator = new RespClient(replica.port());
                var first = new RespClient(primary.port())) {
            operator.run("REPLICAOF 127.0.0.1 " + link.endpoint().replaceFirst(".*:", ""));
            draw("A", first);
            if (!first.run("WAIT 1 " + LIMIT.toMillis() / 2).equals(":1")) {
                throw new IOException("the replica has not caught up: see " + folder);
            }
            link.cut();
            return afterCut(first, () -> {
                // Promote the replica with the command that Redis Sentinel would send.
                operator.run("REPLICAOF NO ONE");
                return replica.port();
            });
        }
    }

    private Observed onAlthing() throws Exception {
        out.accept("Althing with three members");
        try (var cluster = TestCluster.inJvm(3).withProtocols("redis").startAll()) {
            int leader = cluster.leader();
            try (var first = new RespClient(cluster.protocolPort(leader, "redis"))) {
                draw("A", first);
                cluster.cut(leader);
                return afterCut(first, () -> cluster.protocolPort(cluster.leader(), "redis"));
            }
        }
    }

    /// Runs client A on the isolated server, and then client B on the server that takes over.
    ///
    /// @param failover completes the failover, and returns the port of the server that has taken
    ///     over
    private Observed afterCut(RespClient first, Callable<Integer> failover) throws Exception {
        out.accept("  the server of A is cut off from the others");
        work("A", first);
        try (var second = new RespClient(failover.call())) {
            out.accept("  another server has taken over");
            work("B", second);
        }
        out.accept("  => holders of the lock: " + String.join(" and ", observed.holders) + "; ids: "
                + String.join(", ", observed.ids) + (observed.repeatsAnId() ? " (one is repeated)" : ""));
        return observed;
    }

    private void work(String client, RespClient server) {
        if (ask(client, server, "SET lock " + client + " NX PX 600000").equals("+OK")) {
            observed.holders.add(client);
        }
        draw(client, server);
    }

    private void draw(String client, RespClient server) {
        String reply = ask(client, server, "INCR id");
        if (reply.startsWith(":")) {
            observed.ids.add(reply.substring(1));
        }
    }

    private String ask(String client, RespClient server, String command) {
        String reply;
        try {
            reply = server.run(command);
        } catch (IOException _) {
            reply = "-the connection is closed";
        }
        out.accept("  " + client + ": " + command + " -> " + reply.substring(1));
        return reply;
    }
}
