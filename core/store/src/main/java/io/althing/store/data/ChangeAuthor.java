package io.althing.store.data;

/// Says who made the changes of one revision, when, and how.
///
/// A command can change many keys of a keyspace, and each change has a row. The author is stored
/// only in the row with the smallest key. A separate row for the author would cost each put a
/// second write, and each compaction a second deletion. No command reads the author, so it is not
/// part of any hash.
///
/// @param atMillis the cluster's time, in milliseconds since 1970
/// @param user empty for a client without a login, and for the cluster itself
/// @param protocol the protocol that received the request; empty for the cluster's own work
public record ChangeAuthor(long atMillis, String user, String protocol, Cause cause) {
    /// The maximum size of an encoded author, whose length is stored in one byte.
    public static final int BYTES_MAX = 255;

    private static final int USER_BYTES_MAX = 200;
    private static final int PROTOCOL_BYTES_MAX = 32;

    /// The constants are stored by their positions. Sessions are leases too.
    public enum Cause {
        REQUEST,
        LEASE_ENDED,
        LEASE_EXPIRED
    }

    /// Encodes this author. Very long names are truncated.
    public Bytes encode(ByteWriter scratch) {
        scratch.clear().writeVarint(atMillis).writeBytes(truncated(user, USER_BYTES_MAX));
        scratch.writeBytes(truncated(protocol, PROTOCOL_BYTES_MAX)).writeByte(cause.ordinal());
        return Bytes.wrap(scratch.toByteArray());
    }

    private static Bytes truncated(String text, int bytesMax) {
        Bytes whole = Bytes.utf8(text);
        // A char takes at most three bytes.
        return whole.length() <= bytesMax ? whole : Bytes.utf8(text.substring(0, bytesMax / 3 - 1) + "…");
    }

    public static ChangeAuthor read(ByteReader in) {
        return new ChangeAuthor(in.readVarint(), in.readText(), in.readText(), Flags.readEnum(Cause.values(), in));
    }
}
