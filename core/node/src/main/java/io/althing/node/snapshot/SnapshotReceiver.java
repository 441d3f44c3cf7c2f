package io.althing.node.snapshot;

import io.althing.node.environment.PeerMessage;
import io.althing.node.environment.PeerMessage.FileInfo;
import io.althing.node.environment.PeerMessage.SnapshotAckStatus;
import io.althing.node.metrics.LogThrottle;
import io.althing.node.metrics.SnapshotTransferMetrics;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.raft.membership.MemberId;
import io.althing.store.data.Digests;
import io.althing.store.engine.EngineDirectory;
import java.security.MessageDigest;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Receives snapshots, one at a time, and verifies each as a whole before it is used. Used on one
/// thread only.
public final class SnapshotReceiver {
    private static final System.Logger LOG = System.getLogger(SnapshotReceiver.class.getName());

    /// A transfer without progress is abandoned after this time. It is longer than the time for
    /// which a sender keeps trying.
    private static final long STALLED_NANOS = 70_000_000_000L;

    /// A transfer that has made progress within this time cannot be replaced by one from another
    /// member. Otherwise a new leader, which does not know of it, would restart an almost complete
    /// transfer.
    private static final long ACTIVE_NANOS = 3_000_000_000L;

    /// Called with each complete snapshot. The listener then owns the staging directory.
    public interface Received {
        void received(SnapshotMetadata point, EngineDirectory.Staging staging, long beganAtNanos);
    }

    private static final class Transfer {
        final MemberId from;
        final PeerMessage.SnapshotBegin begin;
        final EngineDirectory.Staging staging;
        final MessageDigest digest = Digests.sha256();
        final long beganAtNanos;
        long sequence;
        long bytes;
        long progressAtNanos;
        boolean isDisconnected;

        Transfer(MemberId from, PeerMessage.SnapshotBegin begin, EngineDirectory.Staging staging, long nowNanos) {
            this.from = from;
            this.begin = begin;
            this.staging = staging;
            this.beganAtNanos = nowNanos;
            this.progressAtNanos = nowNanos;
        }

        boolean holds(PeerMessage.SnapshotChunk chunk) {
            return begin.files().stream().anyMatch(file -> holds(file, chunk));
        }

        private static boolean holds(FileInfo file, PeerMessage.SnapshotChunk chunk) {
            return file.name().equals(chunk.file())
                    && chunk.offset() >= 0
                    && chunk.offset() + chunk.bytes().length <= file.sizeBytes();
        }

        boolean isWhole() {
            return bytes == sizeBytes();
        }

        long sizeBytes() {
            return SnapshotReceiver.sizeBytes(begin);
        }
    }

    private static long sizeBytes(PeerMessage.SnapshotBegin begin) {
        return begin.files().stream().mapToLong(FileInfo::sizeBytes).sum();
    }

    private record Done(MemberId from, long transferId) {}

    private final Supplier<EngineDirectory.Staging> stage;
    private final LongFunction<String> whyNoSpace;
    private final LogThrottle throttle = new LogThrottle();
    private final SnapshotSender.MessageSender messageSender;
    private final Received received;
    private final Function<MemberId, String> names;
    private final SnapshotTransferMetrics metrics;
    private @Nullable Transfer transfer;
    private @Nullable Done done;

    /// Creates the receiver.
    ///
    /// @param whyNoSpace returns why the disk cannot take this many bytes, or an empty string
    public SnapshotReceiver(
            Supplier<EngineDirectory.Staging> stage,
            LongFunction<String> whyNoSpace,
            SnapshotSender.MessageSender messageSender,
            Received received,
            Function<MemberId, String> names,
            SnapshotTransferMetrics metrics) {
        this.stage = stage;
        this.whyNoSpace = whyNoSpace;
        this.messageSender = messageSender;
        this.received = received;
        this.names = names;
        this.metrics = metrics;
    }

    public void begin(MemberId from, PeerMessage.SnapshotBegin begin, long nowNanos) {
        if (current(from, begin.transferId()) != null) {
            // This is a duplicate: the sender repeated the message because it has no acknowledgement yet.
            return;
        }
        if (isOtherTransferActive(from, nowNanos) || !areNamesSafe(begin.files())) {
            messageSender.send(from, SnapshotSender.rejected(begin.transferId()));
            return;
        }
        abandon();
        String lack = whyNoSpace.apply(sizeBytes(begin));
        if (!lack.isEmpty()) {
            if (throttle.admit("no space", nowNanos) >= 0) {
                LOG.log(
                        System.Logger.Level.ERROR,
                        "event=snapshot_refused from={0} why=\"{1}\"",
                        names.apply(from),
                        lack);
            }
            messageSender.send(from, SnapshotSender.rejected(begin.transferId()));
            return;
        }
        Transfer fresh = new Transfer(from, begin, stage.get(), nowNanos);
        transfer = fresh;
        metrics.receiving(from, nowNanos);
        LOG.log(
                System.Logger.Level.INFO,
                "event=snapshot_receiving from={0} term={1} at={2} bytes={3}",
                names.apply(from),
                Long.toString(begin.term()),
                begin.point().position(),
                Long.toString(fresh.sizeBytes()));
    }

    private boolean isOtherTransferActive(MemberId from, long nowNanos) {
        Transfer current = transfer;
        return current != null
                && !current.from.equals(from)
                && !current.isDisconnected
                && nowNanos - current.progressAtNanos < ACTIVE_NANOS;
    }

    /// Returns whether all file names are plain names. All files of a snapshot are in one
    /// directory, so a name with a path would be an attack.
    private static boolean areNamesSafe(List<FileInfo> files) {
        return files.stream()
                .map(FileInfo::name)
                .allMatch(name -> !name.isEmpty()
                        && !name.startsWith(".")
                        && name.chars().allMatch(c -> c > ' ' && c < 127 && c != '/' && c != '\\' && c != ':'));
    }

    private @Nullable Transfer current(MemberId from, long transferId) {
        Transfer current = transfer;
        boolean isCurrent = current != null && current.from.equals(from) && current.begin.transferId() == transferId;
        return isCurrent ? current : null;
    }

    /// Writes and acknowledges a chunk. A chunk that follows a lost one is ignored, because the
    /// sender will repeat both.
    public void chunk(MemberId from, PeerMessage.SnapshotChunk chunk, long nowNanos) {
        Transfer current = current(from, chunk.transferId());
        if (current == null || !current.holds(chunk)) {
            reject(from, chunk.transferId());
            return;
        }
        current.isDisconnected = false;
        if (chunk.sequence() == current.sequence + 1) {
            write(current, chunk, nowNanos);
        }
        if (chunk.sequence() <= current.sequence) {
            answer(from, chunk.transferId(), current.sequence, SnapshotAckStatus.CONTINUE);
        }
    }

    private static void write(Transfer current, PeerMessage.SnapshotChunk chunk, long nowNanos) {
        current.staging.write(chunk.file(), chunk.offset(), chunk.bytes());
        current.digest.update(chunk.bytes());
        current.sequence = chunk.sequence();
        current.bytes += chunk.bytes().length;
        current.progressAtNanos = nowNanos;
    }

    public void end(MemberId from, PeerMessage.SnapshotEnd end, long nowNanos) {
        Transfer current = current(from, end.transferId());
        if (new Done(from, end.transferId()).equals(done)) {
            // The last acknowledgement was lost: sends it again.
            answer(from, end.transferId(), 0, SnapshotAckStatus.DONE);
        } else if (current == null) {
            reject(from, end.transferId());
        } else if (current.isWhole()) {
            finish(current, end, nowNanos);
        }
    }

    private void finish(Transfer current, PeerMessage.SnapshotEnd end, long nowNanos) {
        if (!MessageDigest.isEqual(current.digest.digest(), end.sha256())) {
            reject(current.from, end.transferId());
            return;
        }
        transfer = null;
        done = new Done(current.from, end.transferId());
        answer(current.from, end.transferId(), current.sequence, SnapshotAckStatus.DONE);
        metrics.received(current.from, nowNanos);
        received.received(current.begin.point(), current.staging, current.beganAtNanos);
    }

    private void answer(MemberId to, long transferId, long sequence, SnapshotAckStatus status) {
        messageSender.send(to, new PeerMessage.SnapshotAck(transferId, sequence, status));
    }

    private void reject(MemberId to, long transferId) {
        if (current(to, transferId) != null) {
            abandon();
        }
        messageSender.send(to, SnapshotSender.rejected(transferId));
    }

    /// Keeps the transfer of a disconnected sender, which may reconnect and continue. Until then,
    /// another member may replace the transfer.
    public void onDisconnected(MemberId peer) {
        if (transfer != null && transfer.from.equals(peer)) {
            transfer.isDisconnected = true;
        }
    }

    /// Abandons the current transfer if it has made no progress for too long.
    public void tick(long nowNanos) {
        if (transfer != null && nowNanos - transfer.progressAtNanos >= STALLED_NANOS) {
            abandon();
        }
    }

    private void abandon() {
        if (transfer != null) {
            transfer.staging.close();
            metrics.receiveFailed(transfer.from);
            transfer = null;
        }
    }
}
