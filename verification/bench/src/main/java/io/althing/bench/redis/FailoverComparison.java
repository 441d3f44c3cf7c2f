package io.althing.bench.redis;

import io.althing.bench.system.InstalledServers;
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

/// `./althing bench --redis-failover`: one program and one fault, first on Redis with a replica and
/// then on three members. The server of the client A is cut off from the others, and one of these
/// takes over.
public final class FailoverComparison {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /// What the clients were told.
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

    /// Prints what happens, and returns it for Redis and for Althing.
    static List<Observed> observe(Path folder, Consumer<String> out) throws Exception {
        return List.of(new FailoverComparison(out).onRedis(folder), new FailoverComparison(out).onAlthing());
    }

    /// Prints what happens.
    public static void run(Path folder, Consumer<String> out) throws Exception {
        observe(folder, out);
    }

    private Observed onRedis(Path folder) throws Exception {
        out.accept("Redis with a replica, both with appendfsync always");
        Path program = InstalledServers.redisProgram();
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
                // This is what Sentinels send.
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

    /// @param failover returns the port of the server that has taken over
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
