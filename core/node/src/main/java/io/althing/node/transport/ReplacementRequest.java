package io.althing.node.transport;

import io.althing.raft.membership.MemberId;
import io.netty.buffer.ByteBuf;
import java.util.UUID;

/// The request of a member with damaged files to be replaced by a new member. The response is a
/// [ClusterInfo] that contains the new member.
///
/// The request is 40 bytes on a separate connection, big-endian: a magic number, the cluster id,
/// the member id, and the id of the member's data directory, which must match the one that the
/// cluster knows.
///
/// @param lost the member with damaged files
public record ReplacementRequest(long clusterId, MemberId lost, UUID directory) {
    static final long MAGIC = 0x414c5448_4241434bL; // "ALTHBACK"
    static final int BYTES = 5 * Long.BYTES;

    void encode(ByteBuf out) {
        out.writeLong(MAGIC)
                .writeLong(clusterId)
                .writeLong(lost.value())
                .writeLong(directory.getMostSignificantBits())
                .writeLong(directory.getLeastSignificantBits());
    }

    /// Decodes a request.
    ///
    /// @param in the bytes after the magic number
    static ReplacementRequest decode(ByteBuf in) {
        return new ReplacementRequest(
                in.readLong(), new MemberId(in.readLong()), new UUID(in.readLong(), in.readLong()));
    }
}
