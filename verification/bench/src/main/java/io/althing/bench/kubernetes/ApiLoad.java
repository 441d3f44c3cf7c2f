package io.althing.bench.kubernetes;

import static io.althing.bench.kubernetes.ConfigMapRequests.FILLING;
import static io.althing.bench.kubernetes.ConfigMapRequests.SENT;

import io.althing.bench.system.ApiServerProcesses;
import io.althing.bench.system.ProcessUsage;
import io.althing.bench.trial.Measurement;
import io.althing.bench.turn.LeanHttpClient;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/// Runs the load of the Kubernetes comparison against one server. It writes and lists ConfigMaps of
/// 1 KB, in namespaces that have five watches each.
final class ApiLoad implements AutoCloseable {
    private static final int WATCHES_PER_NAMESPACE = 5;
    private static final int LISTERS = 8;
    private static final int LISTS_EACH = 3;
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final double MEGA = 1 << 20;

    /// The work of one of several threads, each with its own number and connection.
    private interface Task {
        void run(int number, LeanHttpClient connection) throws IOException;
    }

    /// The size of the load.
    ///
    /// @param writers the number of connections that each keep one write in flight
    /// @param rate the writes per second while the latency of events is measured
    record Size(int objects, int watches, int writers, int seconds, int rate) {}

    private final ApiServerProcesses server;
    private final Size size;
    private final int namespaces;
    private final SSLContext tls = LeanHttpClient.trustingAll();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<LeanHttpClient> connections = new CopyOnWriteArrayList<>();
    private final LongAdder writes = new LongAdder();
    private final LongAdder expectedEvents = new LongAdder();
    private final LongAdder events = new LongAdder();
    private final Histogram eventMicros = new ConcurrentHistogram(LIMIT.toNanos() / 1000, 3);
    private final List<Measurement> results = new ArrayList<>();
    private volatile @Nullable String watchFailure;

    ApiLoad(ApiServerProcesses server, Size size) throws IOException {
        this.server = server;
        this.size = size;
        this.namespaces = Math.ceilDiv(size.watches, WATCHES_PER_NAMESPACE);
    }

    List<Measurement> run() throws IOException {
        awaitReady();
        LeanHttpClient first = connect();
        for (int i = 0; i < namespaces; i++) {
            first.call("POST", "/api/v1/namespaces", "{\"metadata\":{\"name\":\"n" + i + "\"}}");
        }
        openWatches(first);
        long startNanos = System.nanoTime();
        finish(start(size.writers, (writer, connection) -> {
            for (int object = writer; object < size.objects; object += size.writers) {
                write(connection, object, true);
            }
        }));
        results.add(Measurement.higher(
                "creations per second, from a cold start", size.objects * 1e9 / (System.nanoTime() - startNanos)));
        // The first round is the warm-up.
        update(0);
        measureUpdates();
        eventMicros.reset();
        update(size.writers * 1_000_000_000L / size.rate);
        results.add(Measurement.lower(
                "write to event at " + size.rate + " writes/s, median, ms",
                eventMicros.getValueAtPercentile(50) / 1e3));
        results.add(Measurement.lower(
                "write to event at " + size.rate + " writes/s, 99th percentile, ms",
                eventMicros.getValueAtPercentile(99) / 1e3));
        measureLists();
        return results;
    }

    private void awaitReady() throws IOException {
        var problem = new AtomicReference<IOException>();
        boolean isReady = Polling.isTrueWithin(LIMIT, Duration.ofMillis(200), () -> {
            try (var connection = new LeanHttpClient(server.port(), tls, server.token())) {
                connection.call("GET", "/readyz", "");
                return true;
            } catch (IOException e) {
                problem.set(e);
                return false;
            }
        });
        if (!isReady) {
            throw new IOException("the server is not ready: " + problem.get());
        }
    }

    private LeanHttpClient connect() throws IOException {
        var connection = new LeanHttpClient(server.port(), tls, server.token());
        connections.add(connection);
        return connection;
    }

    private String pathOf(int namespace) {
        return "/api/v1/namespaces/n" + namespace + "/configmaps";
    }

    private void openWatches(LeanHttpClient lister) throws IOException {
        String list = lister.call("GET", pathOf(0), "");
        String revision = valueAfter(list, list.indexOf("\"resourceVersion\":\"") + "\"resourceVersion\":\"".length());
        for (int i = 0; i < size.watches; i++) {
            LeanHttpClient connection = connect();
            long length = connection.begin("GET", pathOf(i % namespaces) + "?watch=1&resourceVersion=" + revision, "");
            threads.execute(() -> follow(connection, length));
        }
    }

    private static String valueAfter(CharSequence text, int from) {
        int end = from;
        while (text.charAt(end) != '"') {
            end++;
        }
        return text.subSequence(from, end).toString();
    }

    private void follow(LeanHttpClient connection, long length) {
        var text = new StringBuilder();
        try {
            connection.read(length, (bytes, count) -> {
                text.append(new String(bytes, 0, count, StandardCharsets.ISO_8859_1));
                for (int end = text.indexOf("\n"); end >= 0; end = text.indexOf("\n")) {
                    int at = text.indexOf(SENT);
                    if (at >= 0 && at < end) {
                        eventMicros.recordValue(
                                (System.nanoTime() - Long.parseLong(valueAfter(text, at + SENT.length()))) / 1000);
                        events.increment();
                    }
                    text.delete(0, end + 1);
                }
            });
            watchFailure = "the server has ended a watch";
        } catch (IOException e) {
            watchFailure = e.toString();
        }
    }

    private void write(LeanHttpClient connection, int object, boolean isNew) throws IOException {
        int namespace = object % namespaces;
        String body = ConfigMapRequests.body("m" + object);
        connection.read(
                connection.begin(isNew ? "POST" : "PUT", pathOf(namespace) + (isNew ? "" : "/m" + object), body),
                (_, _) -> {});
        writes.increment();
        expectedEvents.add(Math.ceilDiv(size.watches - namespace, namespaces));
    }

    /// Updates objects for the configured time, waits until all watches have received the events,
    /// and returns the writes per second.
    ///
    /// @param periodNanos the time between two writes of one writer, or 0 to write as fast as
    ///     possible
    private double update(long periodNanos) throws IOException {
        long before = writes.sum();
        long startNanos = System.nanoTime();
        long endNanos = startNanos + size.seconds * 1_000_000_000L;
        finish(start(size.writers, (writer, connection) -> {
            long dueNanos = startNanos + periodNanos * writer / size.writers;
            for (int object = writer;
                    System.nanoTime() < endNanos;
                    object = object + size.writers < size.objects ? object + size.writers : writer) {
                LockSupport.parkNanos(dueNanos - System.nanoTime());
                write(connection, object, false);
                dueNanos += periodNanos;
            }
        }));
        if (!Polling.isTrueWithin(LIMIT, () -> watchFailure != null || events.sum() == expectedEvents.sum())
                || watchFailure != null) {
            throw new IOException(events + " of " + expectedEvents + " events have arrived: " + watchFailure);
        }
        return (writes.sum() - before) * 1e9 / (System.nanoTime() - startNanos);
    }

    private void measureUpdates() throws IOException {
        ProcessUsage before = server.processes().usage();
        long earlier = writes.sum();
        results.add(Measurement.higher("updates per second, with all events delivered", update(0)));
        ProcessUsage used = server.processes().usage().since(before);
        results.add(Measurement.lower(
                "processor time of the server for each update, ms", used.cpuNanos() / 1e6 / (writes.sum() - earlier)));
    }

    private void measureLists() throws IOException {
        long before = server.processes().usage().residentBytes();
        long startNanos = System.nanoTime();
        List<Future<?>> listers = start(LISTERS, (_, connection) -> {
            for (int i = 0; i < LISTS_EACH; i++) {
                var bytes = new AtomicLong();
                connection.read(
                        connection.begin("GET", "/api/v1/configmaps", ""), (_, count) -> bytes.addAndGet(count));
                if (bytes.get() < (long) size.objects * FILLING.length()) {
                    throw new IOException("a list of all objects has only " + bytes + " bytes");
                }
            }
        });
        long peak = before;
        while (!Polling.isTrueWithin(
                Duration.ofMillis(20), () -> listers.stream().allMatch(Future::isDone))) {
            peak = Math.max(peak, server.processes().usage().residentBytes());
        }
        finish(listers);
        results.add(Measurement.lower(
                "list of all objects, " + LISTERS + " at a time, ms",
                (System.nanoTime() - startNanos) / 1e6 / LISTS_EACH));
        results.add(Measurement.lower("resident memory, MiB", before / MEGA));
        results.add(Measurement.lower(
                "most resident memory during the lists, MiB",
                Math.max(peak, server.processes().usage().residentBytes()) / MEGA));
    }

    private List<Future<?>> start(int count, Task task) {
        return IntStream.range(0, count)
                .<Future<?>>mapToObj(number -> threads.submit(() -> {
                    try (LeanHttpClient connection = connect()) {
                        task.run(number, connection);
                    }
                    return true;
                }))
                .toList();
    }

    private static void finish(List<Future<?>> tasks) throws IOException {
        try {
            for (Future<?> each : tasks) {
                each.get();
            }
        } catch (ExecutionException e) {
            throw new IOException(String.valueOf(e.getCause()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    @Override
    public void close() throws IOException {
        for (LeanHttpClient each : connections) {
            each.close();
        }
        threads.shutdownNow();
    }
}
