package io.althing.node.snapshot;

import io.althing.node.environment.PeerMessage;
import io.althing.node.environment.PeerMessage.SnapshotStatus;
import io.althing.raft.membership.MemberId;
import java.util.List;
import java.util.TreeMap;

/// The leader can delegate the sending of a snapshot to another member, which reports its progress.
/// This class implements both sides. Used on one thread only.
public final class SnapshotDelegation {
    /// A delegated transfer counts as failed after this time without a report. Its sender normally
    /// reports every half second.
    private static final long SILENT_NANOS = 5_000_000_000L;

    /// Receives the progress of delegated transfers.
    public interface Progress {
        /// Called when the log index of the snapshot that is being sent to `to` becomes known.
        void onSnapshotIndex(MemberId to, long index);

        /// Called once per delegated transfer.
        ///
        /// @param index the index of the snapshot; 0 if none was made
        void finished(MemberId to, long index, boolean isDelivered);
    }

    private static final class DelegatedTransfer {
        final long id;
        final MemberId sender;
        long index;
        long reportedAtNanos;

        DelegatedTransfer(long id, MemberId sender, long nowNanos) {
            this.id = id;
            this.sender = sender;
            this.reportedAtNanos = nowNanos;
        }
    }

    private record AcceptedTransfer(long id, MemberId by) {}

    private final SnapshotSender.MessageSender messageSender;
    private final Progress progress;
    private final TreeMap<MemberId, DelegatedTransfer> delegated = new TreeMap<>();
    private final TreeMap<MemberId, AcceptedTransfer> accepted = new TreeMap<>();
    private long lastId;

    public SnapshotDelegation(long firstId, SnapshotSender.MessageSender messageSender, Progress progress) {
        this.lastId = firstId;
        this.messageSender = messageSender;
        this.progress = progress;
    }

    /// Asks the member `sender` to send a snapshot to `to`, unless a delegated transfer to that
    /// peer is in progress.
    public void delegate(MemberId to, MemberId sender, long term, long indexMin, long nowNanos) {
        if (delegated.containsKey(to)) {
            return;
        }
        delegated.put(to, new DelegatedTransfer(++lastId, sender, nowNanos));
        messageSender.send(sender, new PeerMessage.SnapshotRequest(lastId, to, term, indexMin));
    }

    /// On the leader, handles a progress report from the member that sends a delegated snapshot.
    public void onProgress(MemberId from, PeerMessage.SnapshotProgress report, long nowNanos) {
        DelegatedTransfer request = delegated.get(report.to());
        if (request == null || request.id != report.requestId() || !request.sender.equals(from)) {
            return;
        }
        request.reportedAtNanos = nowNanos;
        if (report.index() > request.index) {
            request.index = report.index();
            progress.onSnapshotIndex(report.to(), report.index());
        }
        switch (report.status()) {
            case UNDER_WAY -> {}
            case DELIVERED -> end(report.to(), true);
            case FAILED -> end(report.to(), false);
        }
    }

    /// Records that the leader `by` has asked this member to send a snapshot, and confirms the
    /// request.
    public void accept(MemberId by, PeerMessage.SnapshotRequest request) {
        accepted.put(request.to(), new AcceptedTransfer(request.requestId(), by));
        reportProgress(request.to(), 0, SnapshotStatus.UNDER_WAY);
    }

    /// A transfer from this member to `to` has ended. Does nothing if it was not requested by a
    /// leader.
    public void transferEnded(MemberId to, long index, boolean isDelivered) {
        reportProgress(to, index, isDelivered ? SnapshotStatus.DELIVERED : SnapshotStatus.FAILED);
        accepted.remove(to);
    }

    private void reportProgress(MemberId to, long index, SnapshotStatus status) {
        AcceptedTransfer request = accepted.get(to);
        if (request != null) {
            messageSender.send(request.by, new PeerMessage.SnapshotProgress(request.id, to, index, status));
        }
    }

    /// Reports the progress of accepted transfers, and fails delegated ones without reports.
    public void tick(SnapshotSender sender, long nowNanos) {
        for (MemberId to : List.copyOf(accepted.keySet())) {
            // The leader may still reach this peer and need it for a majority, but sends it no entries meanwhile.
            sender.failIfUnreachable(to);
            reportProgress(to, sender.indexInProgress(to), SnapshotStatus.UNDER_WAY);
        }
        for (MemberId to : List.copyOf(delegated.keySet())) {
            DelegatedTransfer request = delegated.get(to);
            if (request != null && nowNanos - request.reportedAtNanos >= SILENT_NANOS) {
                end(to, false);
            }
        }
    }

    public void onDisconnected(MemberId peer) {
        for (MemberId to : List.copyOf(delegated.keySet())) {
            DelegatedTransfer request = delegated.get(to);
            if (request != null && request.sender.equals(peer)) {
                end(to, false);
            }
        }
    }

    private void end(MemberId to, boolean isDelivered) {
        DelegatedTransfer request = delegated.remove(to);
        if (request != null) {
            progress.finished(to, request.index, isDelivered);
        }
    }
}
