package io.althing.store.encoding;

import io.althing.store.cluster.MemberAlarm;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Flags;

/// Encodes rows of the engine's meta column. The first byte of each row key says which kind of row
/// it is.
public final class MetaRows {
    /// Version of all encodings in this package, and of the keys and values of state machine
    /// modules.
    public static final int FORMAT = 6;

    private static final byte STATE = 'A';
    private static final byte CONFIGURATION = 'C';
    private static final byte COMPACTION = 'S';
    private static final byte COMPACTED_REVISION = 'K';
    private static final byte LEASE = 'L';
    private static final byte ALARM = 'W';
    private static final byte AUDIT = 'J';

    private MetaRows() {}

    /// The position of the last applied log entry, with the revisions and the hash at that
    /// position. These values are stored in one row, so that they always match each other.
    ///
    /// @param timeMillis the time of the last entry with commands; 0 if there was none
    public record State(long term, long index, long revision, long compactedRevision, long stateHash, long timeMillis) {
        public static final long BYTES = 1 + 6 * Long.BYTES;

        public byte[] encode(ByteWriter scratch) {
            return scratch.clear()
                    .writeByte(FORMAT)
                    .writeLong(term)
                    .writeLong(index)
                    .writeLong(revision)
                    .writeLong(compactedRevision)
                    .writeLong(stateHash)
                    .writeLong(timeMillis)
                    .toByteArray();
        }

        public static State decode(byte[] row) {
            var in = new ByteReader(row);
            int format = in.readByte();
            if (format != FORMAT) {
                throw new IllegalArgumentException("it was written by another build of Althing, in format " + format
                        + ", and this build reads format " + FORMAT + " only: start that build on it");
            }
            var state =
                    new State(in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong());
            in.requireEnd();
            return state;
        }
    }

    /// The stored form of a lease.
    ///
    /// @param grantIndex the log index of the entry that granted the lease
    /// @param isOfModule whether a state machine module granted the lease for its own use
    /// @param owner the user who granted the lease; empty if there is none
    public record LeaseRow(long id, long ttlMillis, long grantIndex, boolean isOfModule, String owner) {
        public byte[] encode(ByteWriter scratch) {
            scratch.clear().writeVarint(ttlMillis).writeVarint(grantIndex).writeByte(Flags.of(isOfModule));
            return (owner.isEmpty() ? scratch : scratch.writeText(owner)).toByteArray();
        }

        public static LeaseRow decode(byte[] key, byte[] row) {
            var in = new ByteReader(row);
            return new LeaseRow(
                    idOf(key),
                    in.readVarint(),
                    in.readVarint(),
                    Flags.has(in.readByte(), 0),
                    in.remaining() > 0 ? in.readText() : "");
        }
    }

    public static byte[] stateKey() {
        return new byte[] {STATE};
    }

    public static byte[] configurationKey() {
        return new byte[] {CONFIGURATION};
    }

    /// Returns the key of the row that says up to which revision the compacted versions of a
    /// keyspace are deleted.
    public static byte[] compactionKey(int keyspace) {
        return new byte[] {COMPACTION, (byte) keyspace};
    }

    /// Returns the key of the row with the compacted revision of a module's keyspace. That of the
    /// keys of clients is part of the [State].
    public static byte[] compactedRevisionKey(int module) {
        return new byte[] {COMPACTED_REVISION, (byte) module};
    }

    public static byte[] revisionRow(long revision) {
        return new ByteWriter(Long.BYTES).writeLong(revision).toByteArray();
    }

    public static byte[] leaseKey(long id) {
        return new ByteWriter(9).writeByte(LEASE).writeLong(id).toByteArray();
    }

    public static byte[] leasesFrom() {
        return new byte[] {LEASE};
    }

    public static byte[] leasesTo() {
        return new byte[] {LEASE + 1};
    }

    public static byte[] alarmKey(MemberAlarm memberAlarm) {
        return new ByteWriter(10)
                .writeByte(ALARM)
                .writeByte(memberAlarm.kind().ordinal())
                .writeLong(memberAlarm.memberId())
                .toByteArray();
    }

    /// Returns the row key of a record in the audit log.
    ///
    /// @param place the sequence number of the record, counted from 1
    public static byte[] auditKey(long place) {
        return new ByteWriter(9).writeByte(AUDIT).writeLong(place).toByteArray();
    }

    public static byte[] auditTo() {
        return new byte[] {AUDIT + 1};
    }

    public static long auditPlace(byte[] key) {
        return idOf(key);
    }

    public static byte[] alarmsFrom() {
        return new byte[] {ALARM};
    }

    public static byte[] alarmsTo() {
        return new byte[] {ALARM + 1};
    }

    public static MemberAlarm decodeAlarm(byte[] key) {
        var in = new ByteReader(key, 1, key.length);
        var kind = Flags.readEnum(MemberAlarm.Kind.values(), in);
        return new MemberAlarm(in.readLong(), kind);
    }

    static long idOf(byte[] key) {
        return new ByteReader(key, 1, key.length).readLong();
    }
}
