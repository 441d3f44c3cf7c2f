package io.althing.chaos.load;

import io.althing.chaos.cluster.ChaosCluster;
import io.althing.simulation.workload.RecordedCall;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Measures availability during every load. It runs a [ContinuousWriter] and a [RetryingWriter],
/// and sends single writes on behalf of the test driver.
public final class AvailabilityProbe implements AutoCloseable {
    private static final int DRIVER = 4000;
    private static final long AGAIN_NANOS = 50_000_000L;
    private static final Duration QUIET_LIMIT = Duration.ofSeconds(30);

    private final ProbeWrites probeWrites;
    private final CallTimeline callTimeline;
    private final GrpcRequestRecorder recorder;
    private final ContinuousWriter continuousWriter;
    private final RetryingWriter retryingWriter;
    private long written;

    /// Creates the probe, without starting its clients.
    public AvailabilityProbe(ChaosCluster chaosCluster, CallTimeline callTimeline, ProbeWrites probeWrites) {
        this.probeWrites = probeWrites;
        this.callTimeline = callTimeline;
        this.recorder = new GrpcRequestRecorder(
                chaosCluster.members().stream()
                        .map(memberProcess -> memberProcess.client)
                        .toList(),
                callTimeline);
        this.continuousWriter = new ContinuousWriter(recorder, callTimeline, probeWrites);
        this.retryingWriter = new RetryingWriter(recorder, probeWrites);
    }

    GrpcRequestRecorder recorder() {
        return recorder;
    }

    public void start() {
        recorder.execute(() -> {
            recorder.open();
            continuousWriter.start();
            retryingWriter.start();
        });
    }

    /// Stops sending requests, and waits until all requests in flight have ended.
    ///
    /// @throws AssertionError if they do not end in time
    void stop() {
        recorder.execute(recorder::stop);
        Polling.await("all calls have ended", QUIET_LIMIT, () -> recorder.call(recorder::isQuiet));
    }

    /// Works like [#stop], and then drops the recorded calls, for loads that do not check them.
    public void stopAndForget() {
        stop();
        recorder.call(recorder::takeCalls);
    }

    /// Returns whether a write through this member succeeds within the limit. Failed writes are
    /// retried.
    public boolean writesThrough(int member, Duration limit) {
        // Each attempt needs a unique value, so that the checks can tell which attempt took effect.
        return write(() -> probeWrites.command(Bytes.utf8("healed"), "w" + ++written), member, limit) != null;
    }

    /// Retries a write until it gets a response, and returns its result. Returns null if the limit
    /// passes first.
    ///
    /// @param attempts creates the command of each attempt
    /// @param member the index of the member to use, or a negative number to try all members in
    ///     turn
    @Nullable
    CommandResult write(Supplier<Command> attempts, int member, Duration limit) {
        long endNanos = System.nanoTime() + limit.toNanos();
        for (int attempt = 0; System.nanoTime() - endNanos < 0; attempt++) {
            int through = member < 0 ? attempt % recorder.size() : member;
            CompletableFuture<RecordedCall> done = new CompletableFuture<>();
            Command command = attempts.get();
            List<String> values =
                    command instanceof Command.Put put ? List.of(put.value().toString()) : List.of();
            recorder.execute(() -> recorder.write(DRIVER, through, command, values, done::complete));
            RecordedCall recordedCall = done.orTimeout(2 * GrpcRequestRecorder.GIVE_UP_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
            if (recordedCall.ending() == RecordedCall.Ending.ANSWERED) {
                return recordedCall.result();
            }
            LockSupport.parkNanos(AGAIN_NANOS);
        }
        return null;
    }

    public CallTimeline pace() {
        return callTimeline;
    }

    /// Returns the first unexpected failure of a client, or null if there was none.
    public @Nullable Throwable failure() {
        return recorder.call(recorder::failure);
    }

    /// Returns the number of successful writes of the [RetryingWriter].
    public long retriedWrites() {
        return retryingWriter.done();
    }

    /// Returns the number of writes that the [RetryingWriter] gave up.
    public long failedWrites() {
        return retryingWriter.failed();
    }

    @Override
    public void close() {
        recorder.close();
    }
}
