package io.althing.chaos.load;

import io.althing.simulation.workload.RecordedCall;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// A client that behaves like most programs. It uses one member, switches to the next one when a
/// call fails, and retries a write for 15 seconds before it gives up.
final class RetryingWriter {
    private static final int CLIENT = 2000;
    private static final long AGAIN_NANOS = 5_000_000L;
    private static final long REST_NANOS = 20_000_000L;
    private static final long TIMEOUT_NANOS = 15_000_000_000L;
    private static final Bytes KEY = Bytes.utf8("retried");

    private final GrpcRequestRecorder recorder;
    private final ProbeWrites probeWrites;
    private final AtomicLong done = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private int member;
    private long written;

    RetryingWriter(GrpcRequestRecorder grpcRequestRecorder, ProbeWrites probeWrites) {
        this.probeWrites = probeWrites;
        this.recorder = grpcRequestRecorder;
    }

    /// Returns the number of writes that succeeded, at the first attempt or a later one.
    long done() {
        return done.get();
    }

    /// Returns the number of writes that were given up.
    long failed() {
        return failed.get();
    }

    /// Starts the next write, unless the clients are stopped.
    void start() {
        if (!recorder.isStopped()) {
            attempt(System.nanoTime());
        }
    }

    private void attempt(long begunNanos) {
        String value = "r" + ++written;
        recorder.write(CLIENT, member, probeWrites.command(KEY, value), List.of(value), recordedCall -> {
            if (recordedCall.ending() == RecordedCall.Ending.ANSWERED) {
                done.incrementAndGet();
                recorder.after(Math.max(REST_NANOS, probeWrites.rest().toNanos()), this::start);
                return;
            }
            member = (member + 1) % recorder.size();
            if (System.nanoTime() - begunNanos > TIMEOUT_NANOS) {
                failed.incrementAndGet();
                recorder.after(REST_NANOS, this::start);
            } else {
                recorder.after(AGAIN_NANOS, () -> attempt(begunNanos));
            }
        });
    }
}
