package io.althing.journal;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The first record of each batch. It holds the length of the batch, and the offset up to which the
/// segment had been synced when the batch was written.
///
/// The synced offset distinguishes an incomplete last write from corruption: if a later batch says
/// that a damaged place had been synced, acknowledged data is lost. So recovery must find headers
/// even after a damaged place, where the chain of checksums is broken. For that, a header has a
/// marker and a checksum of its own, which also covers its segment and offset.
///
/// @param bytes the length of the batch's records after the header
/// @param durableThrough the offset in the same segment up to which everything had been synced
record BatchHeader(long sequence, int bytes, long durableThrough) {
    static final int PAYLOAD_BYTES = 4 + 8 + 4 + 8 + 4;
    static final int RECORD_BYTES = JournalRecord.OVERHEAD_BYTES + PAYLOAD_BYTES;
    private static final int PAYLOAD_AT = 21;
    private static final int MARK = 0xA17B_A7C4;

    record Found(int offset, BatchHeader header) {}

    byte[] encode(long segment, long offset) {
        ByteBuffer out = ByteBuffer.allocate(PAYLOAD_BYTES);
        out.putInt(MARK).putLong(sequence).putInt(bytes).putLong(durableThrough);
        out.putInt(ownChecksum(out, 0, segment, offset));
        return out.array();
    }

    static BatchHeader decode(byte[] payload) {
        ByteBuffer in = ByteBuffer.wrap(payload);
        in.getInt();
        return new BatchHeader(in.getLong(), in.getInt(), in.getLong());
    }

    /// Searches for the first valid batch header in a part of a segment, without relying on the
    /// chain of checksums. Returns null if there is none.
    ///
    /// @param offset the offset of `part` in the segment
    static @Nullable Found find(ByteBuffer part, int offset, long segment) {
        for (int at = 0; at + RECORD_BYTES <= part.limit(); at++) {
            if (part.getInt(at + PAYLOAD_AT) == MARK
                    && part.getInt(at + PAYLOAD_AT + PAYLOAD_BYTES - 4)
                            == ownChecksum(part, at + PAYLOAD_AT, segment, (long) offset + at)) {
                byte[] payload = new byte[PAYLOAD_BYTES];
                part.get(at + PAYLOAD_AT, payload);
                return new Found(offset + at, decode(payload));
            }
        }
        return null;
    }

    private static int ownChecksum(ByteBuffer bytes, int payloadAt, long segment, long offset) {
        CRC32C crc = new CRC32C();
        ByteBuffer location =
                ByteBuffer.allocate(16).putLong(segment).putLong(offset).flip();
        crc.update(location);
        crc.update(bytes.slice(payloadAt, PAYLOAD_BYTES - Integer.BYTES));
        return (int) crc.getValue();
    }
}
