package io.althing.platform.grpc;

import io.althing.node.Member;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.RequestErrors;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Waits for the end of a leadership transfer, by polling until the target is the leader.
public final class LeaderTransferWait {
    private static final long POLL_MILLIS = 5;

    /// How long to wait. This is the same timeout as for other requests.
    private static final long TIMEOUT_NANOS = 7_000_000_000L;

    private LeaderTransferWait() {}

    /// Runs `next` once this member sees `target` as the leader. After 7 s, it fails the call
    /// instead. Does not block.
    public static void await(
            Member member, ScheduledExecutorService timers, long target, StreamObserver<?> call, Runnable next) {
        await(member, timers, target, System.nanoTime() + TIMEOUT_NANOS, call, next);
    }

    private static void await(
            Member member,
            ScheduledExecutorService timers,
            long target,
            long deadlineNanos,
            StreamObserver<?> call,
            Runnable next) {
        if (member.status().leaderId() == target) {
            next.run();
        } else if (System.nanoTime() - deadlineNanos > 0) {
            call.onError(RequestErrors.transferTimedOut());
        } else {
            Background.schedule(
                    timers,
                    () -> await(member, timers, target, deadlineNanos, call, next),
                    POLL_MILLIS,
                    TimeUnit.MILLISECONDS);
        }
    }
}
