package io.althing.node.environment;

import io.althing.node.ApplyStep;
import io.althing.node.ClusterHealth;
import io.althing.node.SkipState;
import io.althing.node.condition.Warmth;
import io.althing.raft.RaftMessage;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.raft.membership.MemberId;
import java.util.List;

/// A message from one member to another. Its byte arrays must not be changed.
public sealed interface PeerMessage {
    record Consensus(RaftMessage raftMessage) implements PeerMessage {}

    /// Forwards a batch of commands to the leader of `term`. The batch may be appended only in that
    /// term.
    record Forward(long term, long batchId, byte[] payload) implements PeerMessage {}

    /// Forwards a batch of bulk writes, such as messages or large values. The leader may delay it
    /// in favor of other writes.
    ///
    /// @param user a number that is the same for all batches of one user
    record ForwardBulk(int user, Forward forward) implements PeerMessage {}

    /// Tells the sender of a [Forward] that its batch was not appended in `term`, and will not be.
    record ForwardRefused(long term, long batchId) implements PeerMessage {}

    /// Renews leases on the leader.
    record KeepAlive(long requestId, List<Long> leaseIds) implements PeerMessage {
        public KeepAlive {
            leaseIds = List.copyOf(leaseIds);
        }
    }

    /// Answers a [KeepAlive].
    ///
    /// @param ttlSeconds the new time to live of each requested lease; 0 if the lease is unknown or
    ///     has expired
    record KeepAliveReply(long requestId, boolean isLeader, List<Long> ttlSeconds) implements PeerMessage {
        public KeepAliveReply {
            ttlSeconds = List.copyOf(ttlSeconds);
        }
    }

    record LeaseQuery(long requestId, long leaseId) implements PeerMessage {}

    /// Answers a [LeaseQuery].
    ///
    /// @param remainingMillis the time that the lease has left; -1 if the lease is unknown
    record LeaseQueryReply(long requestId, boolean isLeader, long grantedSeconds, long remainingMillis)
            implements PeerMessage {}

    record HealthQuery(long requestId) implements PeerMessage {}

    /// Answers a [HealthQuery].
    ///
    /// @param health the sender's view. Its `leaderId` is 0 unless the sender is the leader
    record HealthReply(long requestId, ClusterHealth health) implements PeerMessage {}

    /// The hash of the sender's state right after the entry at `index`.
    ///
    /// @param wantsReply whether the sender waits for a [StateHashReply] before it serves clients
    record StateHashReport(long index, long stateHash, boolean wantsReply) implements PeerMessage {}

    /// The hash that a majority of the voters had right after the entry at `index`.
    record StateHashReply(long index, long stateHash) implements PeerMessage {}

    /// Requests a [ClockReport].
    ///
    /// @param incarnation a random number that distinguishes this run of the sender's process from
    ///     earlier runs
    /// @param sentNanos the time of sending, on the sender's monotonic clock
    record ClockQuery(long incarnation, long sentNanos) implements PeerMessage {}

    /// Reports the sender's wall clock and cluster time, both in milliseconds since 1970.
    ///
    /// @param query the request that this report answers. From it, the receiver computes the
    ///     maximum age of the report
    /// @param term the term of the leader from which the sender has its cluster time; 0 if there is
    ///     none
    /// @param holdMillis how much longer the sender will wait before it follows a jump of the
    ///     clocks; 0 if there is no such jump
    record ClockReport(
            ClockQuery query, long term, boolean isLeader, long wallMillis, long clusterMillis, long holdMillis)
            implements PeerMessage {}

    /// Requests a [DiskReport]. A member sends it while its own disk is slow.
    record DiskQuery() implements PeerMessage {}

    /// Reports the longest time that the sender has recently waited for a write to its journal.
    record DiskReport(long slowestNanos) implements PeerMessage {}

    /// Reports the sender's state of the warm-up, several times in each election timeout.
    ///
    /// @param state `WARM` only if the sender can also serve clients
    /// @param isBusy whether the sender has applied many changes in the last seconds
    record WarmthReport(Warmth.State state, boolean isBusy) implements PeerMessage {}

    /// Tells a peer what the sender has promised, and what it remembers of the peer's promises: see
    /// [io.althing.node.recovery.PromiseCheck]. It needs feature level 3.
    ///
    /// @param nonce a number that the sender chooses anew whenever the receiver connects
    /// @param echo the receiver's last nonce that the sender has seen. It shows that `remembered` and
    ///     `standing` are not older than that nonce
    /// @param wantsReply whether the sender still waits for the echo of its nonce
    /// @param own the sender's current run, and its durable promise
    /// @param remembered the latest promise of the receiver that the sender knows
    /// @param standing the sender's result for the promise that the receiver remembers of it
    record PromiseReport(
            long nonce, long echo, boolean wantsReply, RunPromise own, RunPromise remembered, Standing standing)
            implements PeerMessage {}

    /// Tells the leader whether it may announce commits to the sender a little later: see
    /// [io.althing.node.commit.CommitNotices]. It needs feature level 3.
    record CommitDelay(boolean isAllowed) implements PeerMessage {}

    /// Requests a [SkipReport] for a step of the log.
    record SkipQuery(ApplyStep step) implements PeerMessage {}

    /// Reports where the sender stands with a step. If the sender skips the step, so must the
    /// receiver.
    record SkipReport(ApplyStep step, SkipState state) implements PeerMessage {}

    /// Carries one message of [io.althing.node.LeaderStreams]. It needs feature level 2.
    ///
    /// @param module the module that serves the stream; [#NO_MODULE] in a response
    /// @param sequence the number of the message in its direction, counted from 0, or [#CLOSE]
    record StreamFrame(long stream, int module, long sequence, byte[] payload) implements PeerMessage {
        public static final int NO_MODULE = -1;
        public static final long CLOSE = -1;

        public static StreamFrame closing(long stream) {
            return new StreamFrame(stream, NO_MODULE, CLOSE, new byte[0]);
        }
    }

    /// A message of a snapshot transfer.
    sealed interface SnapshotTransfer extends PeerMessage {}

    record FileInfo(String name, long sizeBytes) {}

    record SnapshotBegin(long transferId, long term, SnapshotMetadata point, List<FileInfo> files)
            implements SnapshotTransfer {
        public SnapshotBegin {
            files = List.copyOf(files);
        }
    }

    /// Carries one piece of a snapshot's file.
    ///
    /// @param sequence the number of the chunk, counted from 1 without gaps
    record SnapshotChunk(long transferId, long sequence, String file, long offset, byte[] bytes)
            implements SnapshotTransfer {}

    /// Ends a snapshot transfer.
    ///
    /// @param sha256 the hash over the bytes of all chunks, in order
    record SnapshotEnd(long transferId, byte[] sha256) implements SnapshotTransfer {}

    record SnapshotAck(long transferId, long sequence, SnapshotAckStatus status) implements SnapshotTransfer {}

    /// The leader of `term` requests the receiver to send a snapshot to `to`.
    ///
    /// @param indexMin the lowest index that the snapshot may have
    record SnapshotRequest(long requestId, MemberId to, long term, long indexMin) implements SnapshotTransfer {}

    /// Reports the progress of a [SnapshotRequest] to the leader.
    ///
    /// @param index the log index of the snapshot; 0 if none has been created yet, or if none can
    ///     be
    record SnapshotProgress(long requestId, MemberId to, long index, SnapshotStatus status)
            implements SnapshotTransfer {}

    enum SnapshotStatus {
        UNDER_WAY,
        DELIVERED,
        FAILED
    }

    enum SnapshotAckStatus {
        CONTINUE,
        DONE,
        REJECTED
    }

    /// Returns whether the message is part of a bulk transfer, which must not delay other messages.
    default boolean isBulk() {
        return switch (this) {
            case SnapshotBegin begin -> true;
            case SnapshotChunk chunk -> true;
            case SnapshotEnd end -> true;
            case StreamFrame _ -> true;
            case SnapshotAck ack -> false;
            case SnapshotRequest order -> false;
            case SnapshotProgress news -> false;
            case Consensus consensus -> false;
            // Even bulk writes use the ordinary connection, so that all batches of a member stay in order.
            case Forward _, ForwardBulk _ -> false;
            case ForwardRefused refused -> false;
            case KeepAlive request -> false;
            case KeepAliveReply reply -> false;
            case LeaseQuery query -> false;
            case LeaseQueryReply answer -> false;
            case HealthQuery query -> false;
            case HealthReply reply -> false;
            case StateHashReport _, StateHashReply _ -> false;
            case ClockQuery _, ClockReport _ -> false;
            case DiskQuery _, DiskReport _, SkipQuery _, SkipReport _ -> false;
            case WarmthReport _, PromiseReport _, CommitDelay _ -> false;
        };
    }
}
