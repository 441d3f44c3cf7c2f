package io.althing.bench.harness;

import static io.althing.bench.harness.LoadSetting.CONNECTIONS;
import static io.althing.bench.harness.LoadSetting.KEYS;
import static io.althing.bench.harness.LoadSetting.MEMBERS;
import static io.althing.bench.harness.LoadSetting.OUTSTANDING;
import static io.althing.bench.harness.LoadSetting.VALUE_BYTES;

import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/// One load on one new cluster. The turn closes the load's clients at its end.
///
/// @param folder holds the data and logs, and is deleted at the end
public record Turn(
        BenchCluster cluster, Path folder, LoadSettings settings, Figures figures, Queue<AutoCloseable> clients) {
    public interface Connector<C> {
        C connect(int number) throws Exception;
    }

    /// Starts a system, runs a load on it, and returns the figures.
    ///
    /// @throws IOException if either fails for any reason
    public static Figures run(MeasuredSystem system, Benchmark benchmark, LoadSettings given) throws IOException {
        LoadSettings settings = benchmark.defaults().with(given);
        Path folder = Files.createTempDirectory("althing-bench");
        try {
            BenchCluster cluster = system.start(folder, (int) settings.get(MEMBERS), benchmark.protocols());
            try (var _ = cluster.processes()) {
                return run(cluster, folder, benchmark.load(), settings);
            }
        } catch (Exception | AssertionError e) {
            throw new IOException(benchmark.name() + ": " + Objects.requireNonNullElse(e.getMessage(), e), e);
        } finally {
            FileTrees.delete(folder);
        }
    }

    /// Runs a load on a cluster that stays running.
    public static Figures run(BenchCluster cluster, Path folder, Load load, LoadSettings settings) throws Exception {
        var turn = new Turn(cluster, folder, settings, new Figures(), new ConcurrentLinkedQueue<>());
        try {
            load.run(turn);
            return turn.figures;
        } finally {
            // Some clients wait for the end of their sessions, which would take long for thousands in a row.
            try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
                turn.clients.forEach(client -> threads.execute(() -> close(client)));
            }
        }
    }

    public static void close(AutoCloseable client) {
        try {
            client.close();
        } catch (Exception _) {
            // A failed close changes no figure, and the load may have killed the server.
        }
    }

    public static void pause(double seconds) {
        Polling.pauseUntil(System.nanoTime() + (long) (seconds * 1e9));
    }

    public static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    /// Waits for a step that prepares a load, for at most five minutes.
    public static <T> T await(CompletionStage<T> step) {
        return step.toCompletableFuture().orTimeout(5, TimeUnit.MINUTES).join();
    }

    /// Repeats a step until it succeeds, for at most two minutes. The pauses are short, because
    /// they limit the precision of measured times.
    public static <T> T retry(Callable<T> step) throws IOException {
        for (long fromNanos = System.nanoTime(); ; pause(0.01)) {
            try {
                return step.call();
            } catch (Exception e) {
                if (secondsSince(fromNanos) > 120) {
                    throw new IOException("the cluster does not serve: " + e, e);
                }
            }
        }
    }

    public double get(LoadSetting setting) {
        return settings.get(setting);
    }

    public int count(LoadSetting setting) {
        return (int) get(setting);
    }

    /// Returns this turn with other settings, for a load that is part of another one.
    public Turn with(LoadSettings other) {
        return new Turn(cluster, folder, other, figures, clients);
    }

    /// Returns this turn with the servers for one load. If several systems run side by side, these
    /// are the servers of one of them.
    public Turn forLoad(String load) {
        return new Turn(cluster.parts().getOrDefault(load, cluster), folder, settings, figures, clients);
    }

    /// Closes a client at the end of the turn, and returns it.
    public <C extends AutoCloseable> C own(C client) {
        clients.add(client);
        return client;
    }

    /// Opens the shared connections, and returns the connection for each number of a client.
    public <C> IntFunction<C> connections(Connector<C> connector) throws Exception {
        List<C> all = new ArrayList<>();
        for (int i = 0; i < Math.min(count(CONNECTIONS), count(OUTSTANDING)); i++) {
            all.add(connector.connect(i));
        }
        return client -> all.get(client % all.size());
    }

    public int randomKey() {
        return ThreadLocalRandom.current().nextInt(count(KEYS));
    }

    /// Returns random bytes, so that no system gains from compression.
    public byte[] randomValue() {
        return randomBytes(count(VALUE_BYTES));
    }

    public static byte[] randomBytes(int length) {
        byte[] value = new byte[length];
        ThreadLocalRandom.current().nextBytes(value);
        return value;
    }
}
