package io.althing.node.environment;

import io.althing.node.ClusterHealth;
import io.althing.raft.RaftMessage;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.raft.membership.MemberId;
import java.util.List;

/// A message from one member to another. Its byte arrays must not be changed.
public sealed interface PeerMessage {
    record Consensus(RaftMessage raftMessage) implements PeerMessage {}

    /// A batch of commands for the leader of `term`, to be appended in that term or never.
    record Forward(long term, long batchId, byte[] payload) implements PeerMessage {}

    /// A batch of bulk work, which the leader may hold back.
    ///
    /// @param user the same number for all batches of a user
    record ForwardBulk(int user, Forward forward) implements PeerMessage {}

    /// The batch was not appended in `term` and will not be.
    record ForwardRefused(long term, long batchId) implements PeerMessage {}

    /// Renews leases on the leader.
    record KeepAlive(long requestId, List<Long> leaseIds) implements PeerMessage {
        public KeepAlive {
            leaseIds = List.copyOf(leaseIds);
        }
    }

    /// @param ttlSeconds one per requested lease; 0 if it is unknown or has expired
    record KeepAliveReply(long requestId, boolean isLeader, List<Long> ttlSeconds) implements PeerMessage {
        public KeepAliveReply {
            ttlSeconds = List.copyOf(ttlSeconds);
        }
    }

    record LeaseQuery(long requestId, long leaseId) implements PeerMessage {}

    /// @param remainingMillis -1 if the lease is unknown
    record LeaseQueryReply(long requestId, boolean isLeader, long grantedSeconds, long remainingMillis)
            implements PeerMessage {}

    record HealthQuery(long requestId) implements PeerMessage {}

    /// @param health without a leader unless the sender leads
    record HealthReply(long requestId, ClusterHealth health) implements PeerMessage {}

    /// The hash of the sender's state right after the entry at `index`.
    record StateHashReport(long index, long stateHash) implements PeerMessage {}

    /// Requests a [ClockReport].
    ///
    /// @param incarnation tells this run of the sender's process from earlier runs
    /// @param sentNanos the sender's monotonic clock
    record ClockQuery(long incarnation, long sentNanos) implements PeerMessage {}

    /// The sender's clocks. Times are in milliseconds since 1970.
    ///
    /// @param query the request for this report, from which its receiver computes how old it can be
    /// @param term the term of the leader whose time the sender continues; 0 if it knows none
    /// @param holdMillis how much longer the sender holds back a jump of the clocks; 0 if it does not
    record ClockReport(
            ClockQuery query, long term, boolean isLeader, long wallMillis, long clusterMillis, long holdMillis)
            implements PeerMessage {}

    /// A message of a snapshot transfer.
    sealed interface SnapshotTransfer extends PeerMessage {}

    record FileInfo(String name, long sizeBytes) {}

    record SnapshotBegin(long transferId, long term, SnapshotMetadata point, List<FileInfo> files)
            implements SnapshotTransfer {
        public SnapshotBegin {
            files = List.copyOf(files);
        }
    }

    /// @param sequence from 1, without gaps
    record SnapshotChunk(long transferId, long sequence, String file, long offset, byte[] bytes)
            implements SnapshotTransfer {}

    /// @param sha256 over all chunks' bytes, in order
    record SnapshotEnd(long transferId, byte[] sha256) implements SnapshotTransfer {}

    record SnapshotAck(long transferId, long sequence, SnapshotAckStatus status) implements SnapshotTransfer {}

    /// The leader of `term` requests the receiver to send a snapshot to `to`.
    ///
    /// @param indexMin the lowest index that the snapshot may have
    record SnapshotRequest(long requestId, MemberId to, long term, long indexMin) implements SnapshotTransfer {}

    /// Reports the progress of a requested snapshot.
    ///
    /// @param index the index of the snapshot; 0 if there is none yet, or never will be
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
            case SnapshotAck ack -> false;
            case SnapshotRequest order -> false;
            case SnapshotProgress news -> false;
            case Consensus consensus -> false;
            // One connection keeps the batches of a member in order.
            case Forward _, ForwardBulk _ -> false;
            case ForwardRefused refused -> false;
            case KeepAlive request -> false;
            case KeepAliveReply reply -> false;
            case LeaseQuery query -> false;
            case LeaseQueryReply answer -> false;
            case HealthQuery query -> false;
            case HealthReply reply -> false;
            case StateHashReport report -> false;
            case ClockQuery _, ClockReport _ -> false;
        };
    }
}
