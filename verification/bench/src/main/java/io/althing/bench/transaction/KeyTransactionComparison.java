package io.althing.bench.transaction;

import io.althing.bench.system.AlthingSystem;
import io.althing.bench.system.ComparedSystem;
import io.althing.bench.system.EtcdSystem;
import io.althing.bench.system.GoBuild;
import io.althing.bench.system.SystemApi;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.keys.KeyTransaction;
import io.althing.client.keys.ShardAdmin;
import io.althing.client.keys.TransactOptions;
import io.althing.client.keys.TransactionBody;
import io.althing.client.kv.Bytes;
import io.althing.testkit.process.ChildProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/// Implements `./althing bench --transact`. It compares transfers between two accounts through the
/// SDK and through the software transactional memory (STM) of etcd's Go client.
///
/// @param peers the folder with the Go module

public record KeyTransactionComparison(
        Path folder, Path peers, Duration warmUp, Duration measured, Consumer<String> out) {
    private static final int MEMBERS = 3;
    private static final int CLIENTS = 64;
    private static final List<Integer> ACCOUNTS = List.of(10_000, 10);
    private static final TransactOptions PATIENT =
            TransactOptions.defaults().withTimeout(Duration.ofMinutes(1)).withAttemptsMax(Integer.MAX_VALUE);

    /// Prints a table in Markdown.
    ///
    /// @param program the folder of the built server
    public void run(Path program) throws Exception {
        out.accept("| commits per second, " + CLIENTS + " clients | 10,000 accounts | 10 accounts |\n|---|--:|--:|");
        var system = new AlthingSystem(program, SystemApi.ALTHING, List.of());
        try (var first = system.start(Files.createDirectories(folder.resolve("first")), MEMBERS);
                Althing althing = Althing.connect(first.endpoints(), AlthingOptions.defaults())) {
            rate(ACCOUNTS.getFirst(), warmUp, body -> althing.transact(PATIENT, body));
            row("optimistic", measured.dividedBy(4), body -> althing.transact(PATIENT, body));
            row("pessimistic", measured, body -> althing.transact(PATIENT.pessimistic(), body));
            ShardAdmin admin = althing.shards().admin();
            admin.addCluster("first", first.endpoints());
            admin.move(Bytes.EMPTY, Bytes.EMPTY, "first", _ -> {});
            row("sharded keys, one cluster", measured, body -> althing.shards().transact(PATIENT, body));
            try (var second = system.start(Files.createDirectories(folder.resolve("second")), MEMBERS)) {
                admin.addCluster("second", second.endpoints());
                admin.move(Bytes.of("1"), Bytes.EMPTY, "second", _ -> {});
                row(
                        "sharded keys, two clusters",
                        warmUp.dividedBy(3),
                        body -> althing.shards().transact(PATIENT, body));
            }
        }
        etcd();
    }

    private void row(String title, Duration warming, Consumer<TransactionBody<Long, RuntimeException>> transact)
            throws Exception {
        rate(ACCOUNTS.getFirst(), warming, transact);
        var row = new StringBuilder("| Althing, " + title + " |");
        for (int accounts : ACCOUNTS) {
            row.append(String.format(Locale.ROOT, " %,.0f |", rate(accounts, measured, transact)));
        }
        out.accept(row.toString());
    }

    private static double rate(
            int accounts, Duration duration, Consumer<TransactionBody<Long, RuntimeException>> transact)
            throws Exception {
        long endNanos = System.nanoTime() + duration.toNanos();
        Callable<Long> client = () -> {
            for (long commits = 0; ; commits++) {
                int one = ThreadLocalRandom.current().nextInt(accounts);
                int other = (one + ThreadLocalRandom.current().nextInt(1, accounts)) % accounts;
                transact.accept(tx -> transfer(tx, Math.min(one, other), Math.max(one, other)));
                if (System.nanoTime() - endNanos >= 0) {
                    return commits;
                }
            }
        };
        long commits = 0;
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Long> each : clients.invokeAll(Collections.nCopies(CLIENTS, client))) {
                commits += each.get();
            }
        }
        return commits * 1e9 / duration.toNanos();
    }

    /// Moves one unit between two accounts. With two clusters, even and odd accounts are stored in
    /// different ones.
    private static long transfer(KeyTransaction tx, int one, int other) {
        Bytes from = Bytes.of(one % 2 + "/" + one);
        Bytes to = Bytes.of(other % 2 + "/" + other);
        long left = tx.getForUpdate(from).map(found -> found.value().asLong()).orElse(0L) - 1;
        long raised = tx.getForUpdate(to).map(found -> found.value().asLong()).orElse(0L) + 1;
        tx.put(from, Bytes.of(left));
        tx.put(to, Bytes.of(raised));
        return left;
    }

    private void etcd() throws Exception {
        ComparedSystem etcd = EtcdSystem.installed();
        if (etcd.unavailableReason().isPresent()) {
            out.accept("etcd is skipped: " + etcd.unavailableReason().orElseThrow());
            return;
        }
        Path client = folder.resolve("stm");
        GoBuild.build(peers.resolve("etcd36/stm"), client);
        try (var cluster = etcd.start(Files.createDirectories(folder.resolve("etcd")), MEMBERS)) {
            var row = new StringBuilder("| etcd, STM of its Go client |");
            for (int accounts : ACCOUNTS) {
                String rate = ChildProgram.of(
                                client.toString(),
                                String.join(",", cluster.endpoints()),
                                Integer.toString(CLIENTS),
                                Integer.toString(accounts),
                                Long.toString(measured.toMillis()))
                        .inheritErrors()
                        .limit(measured.plusMinutes(5))
                        .run()
                        .orThrow()
                        .strip();
                row.append(String.format(Locale.ROOT, " %,.0f |", Double.parseDouble(rate)));
            }
            out.accept(row.toString());
        }
    }
}
