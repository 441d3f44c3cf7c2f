package io.althing.feature.consul.state;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.AsciiCase;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.UUID;

/// The keys of the module's keyspace. The first byte is the type of what is stored.
final class ConsulKeys {
    static final Bytes EVENTS = Bytes.utf8("e");
    static final Bytes QUERIES = Bytes.utf8("q");
    static final Bytes SESSIONS = Bytes.utf8("s");
    static final Bytes DELETIONS = Bytes.utf8("t");

    /// Written with each change of a session.
    static final Bytes LAST_SESSION_CHANGE = Bytes.utf8("S");

    /// Written with each change of a query.
    static final Bytes LAST_QUERY_CHANGE = Bytes.utf8("Q");

    /// Its change revision is at least that of all deletions that have no key below [#DELETIONS].
    static final Bytes OTHER_DELETIONS = Bytes.utf8("T");

    private static final byte ENTRY = 'k';
    private static final byte LOCK_DELAY = 'd';
    private static final byte QUERY_NAME = 'n';
    private static final byte FOLDED_QUERY_NAME = 'N';

    private ConsulKeys() {}

    static Bytes entry(String key) {
        return join(ENTRY, key);
    }

    static boolean isEntry(Bytes key) {
        return key.array()[0] == ENTRY;
    }

    static KeyRange entries(String prefix) {
        return KeyRange.prefix(entry(prefix));
    }

    /// The first possible key after this one.
    static Bytes next(Bytes key) {
        return Bytes.wrap(Arrays.copyOf(key.array(), key.length() + 1));
    }

    /// The first possible key after the entries that begin with the prefix.
    static Bytes afterAll(String prefix) {
        // UTF-8 has no byte of 0xFF, so the range has an end.
        return Objects.requireNonNull(entries(prefix).to());
    }

    static Bytes lockDelay(String key) {
        return join(LOCK_DELAY, key);
    }

    static KeyRange lockDelays() {
        return KeyRange.prefix(lockDelay(""));
    }

    static Bytes queryName(String name) {
        return join(QUERY_NAME, name);
    }

    static KeyRange queryNames() {
        return KeyRange.prefix(queryName(""));
    }

    /// The same for all spellings of a name. The queries of earlier builds have no such key.
    static Bytes foldedQueryName(String name) {
        return join(FOLDED_QUERY_NAME, AsciiCase.lower(name));
    }

    static KeyRange foldedQueryNames() {
        return KeyRange.prefix(foldedQueryName(""));
    }

    /// For the deletion of a key in this folder.
    ///
    /// @param folder with a slash at its end, or empty
    static Bytes deletion(String folder) {
        return join(DELETIONS.array()[0], folder);
    }

    /// The part of a key up to its last slash.
    static String folder(String key) {
        return key.substring(0, key.lastIndexOf('/') + 1);
    }

    static Bytes session(UUID id) {
        return join(SESSIONS, id);
    }

    static boolean isSession(Bytes key) {
        return key.array()[0] == SESSIONS.array()[0];
    }

    static Bytes query(UUID id) {
        return join(QUERIES, id);
    }

    static boolean isQuery(Bytes key) {
        return key.array()[0] == QUERIES.array()[0];
    }

    static Bytes event(long revision) {
        return Bytes.wrap(
                new ByteWriter(9).writeRaw(EVENTS.array()).writeLong(revision).toByteArray());
    }

    /// The id in the key of a session or query.
    static UUID id(Bytes key) {
        var in = new ByteReader(key.array(), 1, key.length());
        return new UUID(in.readLong(), in.readLong());
    }

    /// The key of an entry, the name of a query and so on.
    static String text(Bytes key) {
        return new String(key.array(), 1, key.length() - 1, StandardCharsets.UTF_8);
    }

    private static Bytes join(Bytes type, UUID id) {
        return Bytes.wrap(new ByteWriter(17)
                .writeRaw(type.array())
                .writeLong(id.getMostSignificantBits())
                .writeLong(id.getLeastSignificantBits())
                .toByteArray());
    }

    private static Bytes join(byte type, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        byte[] key = new byte[bytes.length + 1];
        key[0] = type;
        System.arraycopy(bytes, 0, key, 1, bytes.length);
        return Bytes.wrap(key);
    }
}
