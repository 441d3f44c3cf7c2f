package io.althing.node.snapshot;

import io.althing.node.environment.MonotonicClock;
import io.althing.node.environment.PeerMessage;
import io.althing.node.environment.PeerMessage.SnapshotAckStatus;
import io.althing.node.environment.SerialScheduler;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.raft.membership.MemberId;
import io.althing.store.engine.Engine;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Sends snapshots to peers that are too far behind, a few chunks ahead of their acknowledgements,
/// and within the bandwidth limit. Lost messages are repeated, so a transfer survives a broken
/// connection. Used on one thread only.
public final class SnapshotSender {
    /// Messages without an acknowledgement for this long are sent again.
    private static final long RESEND_NANOS = 1_000_000_000L;

    /// How long a peer may be disconnected and still continue the transfer.
    private static final long STALLED_NANOS = 60_000_000_000L;

    /// A peer that has not responded at all for this long is unreachable from here.
    private static final long NO_RESPONSE_NANOS = 5_000_000_000L;

    /// Sends messages to peers.
    public interface MessageSender {
        void send(MemberId to, PeerMessage message);
    }

    /// Called once per transfer, unless another transfer has replaced it.
    public interface Finished {
        /// Reports the end of a transfer.
        ///
        /// @param index the log index of the snapshot
        void finished(MemberId to, long index, boolean isDelivered);
    }

    private static final class Transfer {
        final OutgoingSnapshot copy;
        final PeerMessage begin;
        long progressAtNanos;
        long sentAtNanos;

        Transfer(OutgoingSnapshot copy, long term, long nowNanos) {
            this.copy = copy;
            this.begin = copy.begin(term);
            this.progressAtNanos = nowNanos;
            this.sentAtNanos = nowNanos;
        }
    }

    private final MonotonicClock clock;
    private final SerialScheduler scheduler;
    private final BandwidthLimit bandwidthLimit;
    private final MessageSender messageSender;
    private final Finished finished;
    private final TreeMap<MemberId, Transfer> transfers = new TreeMap<>();
    private long lastId;
    private boolean isWaiting;

    private @Nullable MemberId lastServed;

    /// Creates a sender without transfers.
    ///
    /// @param scheduler the scheduler on whose thread this object is used
    /// @param firstId the start of the transfer ids. It must differ from the ids before a restart,
    ///     so that a receiver does not confuse transfers
    /// @param bytesPerSecond the bandwidth for all receivers together; 0 for no limit
    public SnapshotSender(
            MonotonicClock clock,
            SerialScheduler scheduler,
            long firstId,
            long bytesPerSecond,
            MessageSender messageSender,
            Finished finished) {
        this.clock = clock;
        this.scheduler = scheduler;
        this.lastId = firstId;
        this.bandwidthLimit = new BandwidthLimit(bytesPerSecond);
        this.messageSender = messageSender;
        this.finished = finished;
    }

    /// Starts a transfer. It replaces one that is in progress to the same peer. The checkpoint is
    /// closed at the end.
    public void begin(MemberId to, long term, SnapshotMetadata point, Engine.Checkpoint checkpoint) {
        Transfer before = transfers.remove(to);
        if (before != null) {
            before.copy.close();
        }
        OutgoingSnapshot copy = new OutgoingSnapshot(++lastId, point, checkpoint, bandwidthLimit.chunkBytes());
        Transfer transfer = new Transfer(copy, term, clock.nanoTime());
        transfers.put(to, transfer);
        messageSender.send(to, transfer.begin);
        sendAll();
    }

    /// The index of the snapshot that is being sent to this peer; 0 if there is none.
    public long indexInProgress(MemberId to) {
        Transfer transfer = transfers.get(to);
        return transfer == null ? 0 : transfer.copy.point.position().index();
    }

    /// Sends one message to each peer in turn, until every transfer waits for an acknowledgement or
    /// the bandwidth limit requires a pause.
    private void sendAll() {
        boolean isAnySent = true;
        while (isAnySent && !mustWait()) {
            isAnySent = false;
            for (MemberId to : inTurn()) {
                if (!mustWait() && sendNext(to)) {
                    isAnySent = true;
                    lastServed = to;
                }
            }
        }
    }

    private List<MemberId> inTurn() {
        MemberId last = lastServed;
        List<MemberId> turn = new ArrayList<>(
                last == null
                        ? transfers.keySet()
                        : transfers.tailMap(last, false).keySet());
        if (last != null) {
            turn.addAll(transfers.headMap(last, true).keySet());
        }
        return turn;
    }

    private boolean sendNext(MemberId to) {
        Transfer transfer = transfers.get(to);
        if (transfer == null) {
            return false;
        }
        PeerMessage next = transfer.copy.next();
        if (next == null) {
            return false;
        }
        if (next instanceof PeerMessage.SnapshotChunk chunk) {
            bandwidthLimit.spend(chunk.bytes().length, clock.nanoTime());
        }
        transfer.sentAtNanos = clock.nanoTime();
        messageSender.send(to, next);
        return true;
    }

    private boolean mustWait() {
        long waitNanos = bandwidthLimit.waitNanos(clock.nanoTime());
        if (waitNanos > 0 && !isWaiting) {
            isWaiting = true;
            scheduler.schedule(waitNanos, () -> {
                isWaiting = false;
                sendAll();
            });
        }
        return isWaiting;
    }

    public void onAck(MemberId from, PeerMessage.SnapshotAck ack) {
        Transfer transfer = transfers.get(from);
        if (transfer == null || transfer.copy.id != ack.transferId()) {
            return;
        }
        transfer.progressAtNanos = clock.nanoTime();
        switch (ack.status()) {
            case CONTINUE -> {
                transfer.copy.acknowledge(ack.sequence());
                sendAll();
            }
            case DONE -> end(from, true);
            case REJECTED -> end(from, false);
        }
    }

    /// Repeats messages that may be lost, and fails transfers to unreachable peers.
    public void tick() {
        long nowNanos = clock.nanoTime();
        for (MemberId to : List.copyOf(transfers.keySet())) {
            Transfer transfer = transfers.get(to);
            if (transfer == null) {
                continue;
            }
            long idleNanos = nowNanos - transfer.progressAtNanos;
            if (idleNanos >= timeoutNanos(transfer)) {
                end(to, false);
            } else if (idleNanos >= RESEND_NANOS && nowNanos - transfer.sentAtNanos >= RESEND_NANOS) {
                resend(to, transfer);
            }
        }
        sendAll();
    }

    /// Fails the transfer to a peer that has stopped responding, without waiting for it to return.
    void failIfUnreachable(MemberId to) {
        Transfer transfer = transfers.get(to);
        if (transfer != null && clock.nanoTime() - transfer.progressAtNanos >= NO_RESPONSE_NANOS) {
            end(to, false);
        }
    }

    private void resend(MemberId to, Transfer transfer) {
        if (!transfer.copy.isAcknowledged()) {
            messageSender.send(to, transfer.begin);
        }
        transfer.copy.resend();
    }

    private static long timeoutNanos(Transfer transfer) {
        return transfer.copy.isAcknowledged() ? STALLED_NANOS : NO_RESPONSE_NANOS;
    }

    private void end(MemberId to, boolean isDelivered) {
        Transfer transfer = transfers.remove(to);
        if (transfer != null) {
            transfer.copy.close();
            finished.finished(to, transfer.copy.point.position().index(), isDelivered);
        }
    }

    /// The response of a receiver that does not accept the transfer.
    public static PeerMessage rejected(long transferId) {
        return new PeerMessage.SnapshotAck(transferId, 0, SnapshotAckStatus.REJECTED);
    }
}
