package io.althing.journal;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;
import java.util.zip.CRC32C;

/// The first bytes of a segment. They identify its owner, and link it to the previous segment.
///
/// @param segment the number of this segment, which is one higher than that of the previous segment
/// @param previousEnd the offset at which the previous segment ends. Any bytes after that offset
///     are ignored
/// @param chain the checksum of the previous segment's last record, with which this segment's chain
///     of checksums starts
record SegmentHeader(JournalIdentity identity, long segment, long previousEnd, int chain) {
    static final int BYTES = 128;

    private static final long MAGIC = 0x414c5448_4a4e4c31L; // "ALTHJNL1"
    private static final int VERSION = 2;

    ByteBuffer encode() {
        ByteBuffer out = ByteBuffer.allocate(BYTES);
        out.putLong(MAGIC).putInt(VERSION).putInt(0);
        out.putLong(identity.clusterId()).putLong(identity.memberId());
        out.putLong(identity.directory().getMostSignificantBits());
        out.putLong(identity.directory().getLeastSignificantBits());
        out.putLong(segment).putLong(previousEnd).putInt(chain);
        out.putInt(BYTES - Integer.BYTES, checksum(out));
        return out.clear();
    }

    /// Decodes a header.
    ///
    /// @throws IllegalArgumentException if the bytes are not a valid header
    /// @throws JournalException if the header is valid but has another format version. This does
    ///     not count as damage
    static SegmentHeader decode(Path file, ByteBuffer in) throws JournalException {
        if (in.remaining() < BYTES) {
            throw new IllegalArgumentException("its header is incomplete");
        }
        if (in.getInt(in.position() + BYTES - Integer.BYTES) != checksum(in)) {
            throw new IllegalArgumentException("its header does not match its checksum");
        }
        long magic = in.getLong();
        if (magic != MAGIC) {
            throw new IllegalArgumentException("it is not a journal segment");
        }
        int version = in.getInt();
        if (version != VERSION) {
            throw new JournalException(
                    "journal segment " + file + " was written by another build of Althing, in format " + version
                            + ", and this build reads format " + VERSION + " only: start that build on it",
                    false);
        }
        in.getInt();
        JournalIdentity identity =
                new JournalIdentity(in.getLong(), in.getLong(), new UUID(in.getLong(), in.getLong()));
        return new SegmentHeader(identity, in.getLong(), in.getLong(), in.getInt());
    }

    private static int checksum(ByteBuffer header) {
        CRC32C crc = new CRC32C();
        crc.update(header.slice(0, BYTES - Integer.BYTES));
        return (int) crc.getValue();
    }
}
