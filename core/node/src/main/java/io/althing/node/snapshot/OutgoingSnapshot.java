package io.althing.node.snapshot;

import io.althing.node.environment.PeerMessage;
import io.althing.node.environment.PeerMessage.FileInfo;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.store.data.Digests;
import io.althing.store.engine.Engine;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A snapshot that is being sent to one peer: returns the next message, and repeats what may be
/// lost. Used on one thread only.
final class OutgoingSnapshot {
    private static final int WINDOW_CHUNKS = 8;

    private record Part(long sequence, Engine.CheckpointFile file, long offset, int length) {}

    final long id;
    final SnapshotMetadata point;
    private final Engine.Checkpoint checkpoint;
    private final int chunkBytes;
    private final MessageDigest digest = Digests.sha256();

    /// Parts that were sent and are not acknowledged, oldest first.
    private final ArrayDeque<Part> unacknowledged = new ArrayDeque<>();

    private int file;
    private long offset;
    private long sequence;
    private long resentSequence;
    private long acknowledged;
    private byte @Nullable [] sha256;
    private boolean isEndSent;

    OutgoingSnapshot(long id, SnapshotMetadata point, Engine.Checkpoint checkpoint, int chunkBytes) {
        this.id = id;
        this.point = point;
        this.checkpoint = checkpoint;
        this.chunkBytes = chunkBytes;
    }

    PeerMessage.SnapshotBegin begin(long term) {
        List<FileInfo> files = checkpoint.files().stream()
                .map(each -> new FileInfo(each.name(), each.sizeBytes()))
                .toList();
        return new PeerMessage.SnapshotBegin(id, term, point, files);
    }

    /// Returns the next message of the transfer; null if the peer must acknowledge first.
    @Nullable
    PeerMessage next() {
        for (Part part : unacknowledged) {
            if (part.sequence > resentSequence) {
                resentSequence = part.sequence;
                return chunk(part, checkpoint.read(part.file, part.offset, part.length));
            }
        }
        if (file == checkpoint.files().size()) {
            return end();
        }
        // Send only one chunk until the peer has responded. If the begin message was lost, the peer rejects all
        // chunks.
        int window = isAcknowledged() ? WINDOW_CHUNKS : 1;
        return unacknowledged.size() < window ? nextPart() : null;
    }

    private PeerMessage nextPart() {
        Engine.CheckpointFile current = checkpoint.files().get(file);
        byte[] bytes = checkpoint.read(current, offset, chunkBytes);
        if (bytes.length == 0 && offset < current.sizeBytes()) {
            throw new IllegalStateException(current.name() + " ends at " + offset + " of " + current.sizeBytes());
        }
        digest.update(bytes);
        Part part = new Part(++sequence, current, offset, bytes.length);
        unacknowledged.add(part);
        resentSequence = sequence;
        offset += bytes.length;
        if (offset >= current.sizeBytes()) {
            file++;
            offset = 0;
        }
        return chunk(part, bytes);
    }

    private PeerMessage.SnapshotChunk chunk(Part part, byte[] bytes) {
        return new PeerMessage.SnapshotChunk(id, part.sequence, part.file.name(), part.offset, bytes);
    }

    private PeerMessage.@Nullable SnapshotEnd end() {
        if (isEndSent) {
            return null;
        }
        isEndSent = true;
        byte[] whole = sha256 == null ? digest.digest() : sha256;
        sha256 = whole;
        return new PeerMessage.SnapshotEnd(id, whole);
    }

    /// Records that the peer has received all chunks up to this sequence number.
    void acknowledge(long upTo) {
        acknowledged = Math.max(acknowledged, upTo);
        while (!unacknowledged.isEmpty() && unacknowledged.getFirst().sequence <= upTo) {
            unacknowledged.removeFirst();
        }
    }

    /// Whether the peer has acknowledged anything yet.
    boolean isAcknowledged() {
        return acknowledged > 0;
    }

    /// Makes [#next] return all unacknowledged messages again.
    void resend() {
        resentSequence = acknowledged;
        isEndSent = false;
    }

    void close() {
        checkpoint.close();
    }
}
