package io.althing.chaos.load;

import io.althing.simulation.workload.RecordedCall;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import java.util.List;

/// A client that always has a write in progress at every member, so it notices every outage as
/// early as a client can.
final class ContinuousWriter {
    private static final int CLIENT = 1000;
    private static final long AGAIN_NANOS = 5_000_000L;
    private static final Bytes KEY = Bytes.utf8("pulse");

    private final GrpcRequestRecorder recorder;
    private final CallTimeline callTimeline;
    private final long restNanos;
    private long written;

    /// Creates the writer, without starting it.
    ///
    /// @param restNanos the pause between a successful write and the next write to the same member
    ContinuousWriter(GrpcRequestRecorder grpcRequestRecorder, CallTimeline callTimeline, long restNanos) {
        this.recorder = grpcRequestRecorder;
        this.callTimeline = callTimeline;
        this.restNanos = restNanos;
    }

    void start() {
        for (int member = 0; member < recorder.size(); member++) {
            write(member);
        }
    }

    private void write(int member) {
        if (recorder.isStopped()) {
            return;
        }
        String value = "p" + ++written;
        Command put = new Command.Put(KEY, Bytes.utf8(value), 0, true, false, false);
        recorder.write(CLIENT + member, member, put, List.of(value), recordedCall -> {
            boolean isAnswered = recordedCall.ending() == RecordedCall.Ending.ANSWERED;
            if (isAnswered) {
                callTimeline.continuousWriteAnswered(recordedCall.endedNanos());
            }
            recorder.after(isAnswered ? restNanos : AGAIN_NANOS, () -> write(member));
        });
    }
}
