package io.althing.client.lease;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.api.v1.SessionNews;
import io.althing.client.rpc.OpenStream;
import io.althing.client.rpc.Rpc;
import io.althing.client.rpc.ScheduledTask;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Renews all leases of one client over a single stream. If a renewal is pending and the stream
/// delivers no responses at all, this class reconnects to another member. A stream that still
/// responds for other leases is kept: on a new stream all renewals would queue again, and the last
/// ones might never be answered.
final class Renewals {
    private static final long PAUSE_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int DOUBLINGS_MAX = 5;

    /// The maximum delay before the first renewal. A program that exits sooner never opens a
    /// stream.
    private static final long FIRST_MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final int PARTS = 3;
    private static final long ANSWER_MAX_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Rpc rpc;

    // This object's monitor guards all fields below. No code waits while it holds the monitor, and sending does not
    // block.
    @GuardedBy("this")
    private final Map<Long, Kept> all = new HashMap<>();

    @GuardedBy("this")
    private @Nullable OpenStream<LeaseKeepAliveRequest> stream;

    @GuardedBy("this")
    private boolean isOpening;

    @GuardedBy("this")
    private int failuresInRow;

    @GuardedBy("this")
    private long lastAnswerNanos = System.nanoTime();

    Renewals(Rpc rpc) {
        this.rpc = rpc;
    }

    /// One lease and its pending renewal.
    private static final class Kept {
        private final Lease lease;
        private boolean isUnderWay;
        private long sentNanos = System.nanoTime();
        private @Nullable ScheduledTask tick;

        Kept(Lease lease) {
            this.lease = lease;
        }

        private long answerNanos() {
            return Math.min(lease.ttlNanos() / PARTS, ANSWER_MAX_NANOS);
        }
    }

    void add(Lease lease) {
        Kept kept = new Kept(lease);
        // Compute the remaining time from the deadline, because the lease may have been granted long before its
        // renewals start.
        long leftNanos = lease.deadlineNanos() - System.nanoTime();
        synchronized (this) {
            all.put(lease.id(), kept);
            kept.tick = rpc.after(Math.min(FIRST_MAX_NANOS, leftNanos / PARTS), () -> tick(kept, true));
        }
    }

    synchronized void remove(Lease lease) {
        Kept kept = all.remove(lease.id());
        if (kept != null && kept.tick != null) {
            kept.tick.cancel();
        }
    }

    /// Sends a renewal if it is due, and schedules the next check.
    private void tick(Kept kept, boolean isFirst) {
        if (rpc.isClosed() || kept.lease.isOver()) {
            return;
        }
        long now = System.nanoTime();
        if (now - kept.lease.deadlineNanos() >= 0) {
            kept.lease.lost(Lease.Loss.DEADLINE);
            return;
        }
        synchronized (this) {
            long waitNanos = Math.min(renew(kept, isFirst, now), kept.lease.deadlineNanos() - now);
            kept.tick = rpc.after(Math.max(waitNanos, PAUSE_MIN_NANOS), () -> tick(kept, false));
        }
    }

    /// Sends a renewal if one is due, or closes a silent stream. Returns the nanoseconds until the
    /// next check. A lease need not poll for a new stream, because a new stream renews all leases.
    @GuardedBy("this")
    private long renew(Kept kept, boolean isFirst, long now) {
        long dueInNanos = kept.sentNanos + kept.lease.ttlNanos() / PARTS - now;
        if (kept.isUnderWay) {
            long silentNanos = Math.min(now - kept.sentNanos, now - lastAnswerNanos);
            if (silentNanos < kept.answerNanos()) {
                return kept.answerNanos() - silentNanos;
            }
            endStream("a renewal had no response in time");
        } else if (isFirst || dueInNanos <= 0) {
            send(kept, now);
        } else {
            return dueInNanos;
        }
        return kept.answerNanos();
    }

    @GuardedBy("this")
    private void send(Kept kept, long now) {
        OpenStream<LeaseKeepAliveRequest> open = stream;
        if (open == null) {
            open();
            return;
        }
        kept.isUnderWay = true;
        kept.sentNanos = now;
        open.send(LeaseKeepAliveRequest.newBuilder().setID(kept.lease.id()).build());
    }

    @GuardedBy("this")
    private void open() {
        if (!isOpening) {
            isOpening = true;
            rpc.open(LeaseGrpc.getLeaseKeepAliveMethod(), new Answers(), this::opened);
        }
    }

    @GuardedBy("this")
    private void endStream(String why) {
        OpenStream<?> open = stream;
        if (open != null) {
            open.end(why);
        }
    }

    @SuppressWarnings("GuardedBy") // The lambda runs at once, while the lock is held.
    private synchronized void opened(OpenStream<LeaseKeepAliveRequest> opened) {
        isOpening = false;
        stream = opened;
        opened.request(1);
        long now = System.nanoTime();
        all.values().stream()
                .sorted(Comparator.comparingLong(kept -> kept.lease.deadlineNanos() - now))
                .forEach(kept -> send(kept, now));
    }

    private synchronized void reopen() {
        isOpening = false;
        if (!all.isEmpty() && stream == null && !rpc.isClosed()) {
            open();
        }
    }

    private final class Answers extends ClientCall.Listener<LeaseKeepAliveResponse> {
        @Override
        public void onMessage(LeaseKeepAliveResponse answer) {
            Kept kept;
            OpenStream<?> open;
            long sentNanos;
            synchronized (Renewals.this) {
                failuresInRow = 0;
                lastAnswerNanos = System.nanoTime();
                open = stream;
                kept = all.get(answer.getID());
                sentNanos = kept == null ? 0 : kept.sentNanos;
                if (kept != null) {
                    kept.isUnderWay = false;
                }
            }
            if (open != null) {
                rpc.answered(open);
                open.request(1);
            }
            if (kept != null && answer.getTTL() > 0) {
                kept.lease.renewed(sentNanos, answer.getTTL());
                notifyForcedReleases(kept.lease, answer);
            } else if (kept != null) {
                kept.lease.lost(Lease.Loss.ENDED);
            }
        }

        private static void notifyForcedReleases(Lease lease, LeaseKeepAliveResponse answer) {
            List<Long> revisions = answer.getUnknownFields()
                    .getField(SessionNews.TAKEN_REVISION_FIELD_NUMBER)
                    .getVarintList();
            revisions.forEach(lease::taken);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            OpenStream<?> ended;
            long pause;
            synchronized (Renewals.this) {
                ended = stream;
                stream = null;
                // Prevent reopening until the pause is over. Renewals that become due meanwhile wait for the new
                // stream.
                isOpening = true;
                all.values().forEach(kept -> kept.isUnderWay = false);
                pause = PAUSE_MIN_NANOS << Math.min(failuresInRow++, DOUBLINGS_MAX);
            }
            if (!rpc.isClosed()) {
                rpc.lost(ended, status, Renewals.this::reopen, pause);
            }
        }
    }
}
