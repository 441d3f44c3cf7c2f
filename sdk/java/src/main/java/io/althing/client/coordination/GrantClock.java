package io.althing.client.coordination;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.api.v1.LocksGrpc;
import io.althing.api.v1.LookRequest;
import io.althing.api.v1.Resource;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import io.althing.client.rpc.ScheduledTask;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Finds a moment that is certainly not after the grant of a claim, and as close to it as possible.
/// The holder counts its hold limit from there, so it never overestimates the remaining time.
///
/// The cluster counts the hold limit from the grant, and its response may take any time. But the
/// fencing token is the revision of the grant, and a linearizable read that returns revision *r*
/// proves that all later revisions came after the read was **sent**. So while a claim waits, this
/// class reads the revision four times per hold limit. The last read with a revision below the
/// token gives the bound.
final class GrantClock {
    private static final int LOOKS_PER_LIMIT = 4;
    private static final int KEPT = 2 * LOOKS_PER_LIMIT;
    private static final long PAUSE_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Rpc rpc;
    private final LookRequest look;
    private final long pauseNanos;

    /// The latest reads, the newest last. Guarded by its own monitor.
    @GuardedBy("itself")
    private final ArrayDeque<Seen> seen = new ArrayDeque<>();

    private final long askedNanos;
    private volatile boolean isOver;
    private volatile @Nullable ScheduledTask next;

    /// A read that returned `revision`. All later revisions were created after `sentNanos`.
    private record Seen(long sentNanos, long revision) {}

    GrantClock(Rpc rpc, Claim claim, long askedNanos) {
        this.rpc = rpc;
        Resource first = claim.resources().get(0);
        this.look = LookRequest.newBuilder()
                .setKind(first.getKind())
                .setName(first.getName())
                .setLimit(1)
                .build();
        this.pauseNanos = Math.max(claim.holdNanos() / LOOKS_PER_LIMIT, PAUSE_MIN_NANOS);
        this.askedNanos = askedNanos;
    }

    /// Starts the periodic reads.
    GrantClock begin() {
        next = rpc.after(pauseNanos, this::look);
        return this;
    }

    private void look() {
        if (isOver || rpc.isClosed()) {
            return;
        }
        long sentNanos = System.nanoTime();
        Answer<Long> revision = rpc.read(LocksGrpc.getLookMethod(), look, answer -> answer.getRevision());
        // Without a response, or without permission to read, an earlier bound is used.
        revision.directly((known, failure) -> {
            if (known != null) {
                note(sentNanos, known);
            }
            if (!isOver) {
                next = rpc.after(pauseNanos, this::look);
            }
        });
    }

    private void note(long sentNanos, long revision) {
        synchronized (seen) {
            seen.addLast(new Seen(sentNanos, revision));
            if (seen.size() > KEPT) {
                seen.removeFirst();
            }
        }
    }

    /// Stops the reads. Returns a moment that is certainly not after the grant.
    long stop(List<Long> tokens) {
        isOver = true;
        ScheduledTask scheduledTask = next;
        if (scheduledTask != null) {
            scheduledTask.cancel();
        }
        long granted = tokens.stream().mapToLong(Long::longValue).max().orElse(0);
        long fromNanos = askedNanos;
        synchronized (seen) {
            for (Seen each : seen) {
                fromNanos = each.revision < granted ? each.sentNanos : fromNanos;
            }
        }
        return fromNanos;
    }
}
