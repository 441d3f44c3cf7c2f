package io.althing.bench.watch;

import com.google.protobuf.ByteString;
import io.althing.bench.client.AsyncFailures;
import io.althing.bench.client.EtcdClient;
import io.althing.bench.client.LatencyRecorder;
import io.althing.bench.client.PartialWatchResponse;
import io.althing.bench.client.UnaryResponse;
import io.althing.bench.load.LoadProfile;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/// Puts one key repeatedly. Each put is sent when all watchers have received the previous one.
final class PutRounds {
    private static final double SECOND = 1e9;

    private final EtcdClient writer;
    private final String key;
    private final int watchers;
    private final LoadProfile loadProfile;
    private final AsyncFailures asyncFailures;
    private final ByteString value;
    private CompletableFuture<Void> end = new CompletableFuture<>();
    private LatencyRecorder latencyRecorder = new LatencyRecorder("events");
    private boolean isCounting;
    private long version;
    private int missing;
    private long askedNanos;
    private long startNanos;

    /// Creates the rounds. The key must not exist yet.
    PutRounds(EtcdClient writer, String key, int watchers, LoadProfile loadProfile, AsyncFailures asyncFailures) {
        this.writer = writer;
        this.key = key;
        this.watchers = watchers;
        this.loadProfile = loadProfile;
        this.asyncFailures = asyncFailures;
        this.value = ByteString.copyFrom(new byte[loadProfile.valueBytes()]);
    }

    /// Runs the warm-up and the measurement. Returns the latencies from the request of a put to
    /// each of its events.
    LatencyRecorder run() throws IOException {
        end = new CompletableFuture<>();
        latencyRecorder = new LatencyRecorder("events");
        isCounting = false;
        startNanos = System.nanoTime();
        next();
        asyncFailures.await(
                end,
                loadProfile.warmUpSeconds() + loadProfile.seconds() + AsyncFailures.LIMIT_SECONDS,
                () -> "not all of " + watchers + " watchers have received put " + version);
        return latencyRecorder;
    }

    private void next() {
        version++;
        missing = watchers;
        askedNanos = System.nanoTime();
        writer.kvs()
                .put(
                        EtcdClient.put(key, value),
                        new UnaryResponse<>(_ -> {}, cause -> asyncFailures.fail("a put failed", cause)));
    }

    /// Handles the event of one watcher. This runs on the clients' thread.
    void event(PartialWatchResponse.Put put) {
        if (put.version() != version) {
            asyncFailures.fail("received put " + put.version() + " instead of put " + version, null);
            return;
        }
        latencyRecorder.record(askedNanos);
        missing--;
        if (missing == 0) {
            roundEnds();
        }
    }

    private void roundEnds() {
        double seconds = (System.nanoTime() - startNanos) / SECOND;
        if (isCounting && seconds >= loadProfile.warmUpSeconds() + loadProfile.seconds()) {
            latencyRecorder.ends();
            end.complete(null);
            return;
        }
        if (!isCounting && seconds >= loadProfile.warmUpSeconds()) {
            isCounting = true;
            latencyRecorder.begins();
        }
        next();
    }
}
