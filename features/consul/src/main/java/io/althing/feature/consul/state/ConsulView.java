package io.althing.feature.consul.state;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.AsciiCase;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Reads keys, sessions, events and prepared queries in one state of the store:
/// `store().keys(ConsulModule.NUMBER)`. Methods that return values read from the disk.
///
/// To wait for a change, read `revision of ...` and the data from one view, and watch the range
/// `changes of ...` from the next revision on.
public final class ConsulView {
    private final KeyspaceView keys;

    public ConsulView(KeyspaceView keys) {
        this.keys = keys;
    }

    /// The name that a caller must be allowed to read: also as a prefix, for all keys that begin so.
    public static Bytes nameOfKey(String key) {
        return Bytes.utf8(RequestCodec.KEY + key);
    }

    /// The name for sessions of this node.
    public static Bytes nameOfSession(String node) {
        return Bytes.utf8(RequestCodec.SESSION + node);
    }

    public static Bytes nameOfEvent(String name) {
        return Bytes.utf8(RequestCodec.EVENT + name);
    }

    public static Bytes nameOfQuery(String name) {
        return Bytes.utf8(RequestCodec.QUERY + name);
    }

    public @Nullable KvEntry entry(String key) {
        var pair = keys.get(ConsulKeys.entry(key));
        return pair == null ? null : RecordCodec.entry(pair);
    }

    /// At most `limit` entries whose keys begin with the prefix, in order.
    ///
    /// @param after a key: only later ones are returned; null for all
    public List<KvEntry> entries(String prefix, @Nullable String after, int limit) {
        var range = ConsulKeys.entries(prefix);
        var rest = after == null ? range : new KeyRange(ConsulKeys.next(ConsulKeys.entry(after)), range.to());
        return keys.range(rest, limit).stream().map(RecordCodec::entry).toList();
    }

    public int count(String prefix) {
        return keys.count(ConsulKeys.entries(prefix));
    }

    /// The keys that begin with the prefix. Of those that have the separator after it, only the part up
    /// to the separator is returned, once.
    ///
    /// @param separator empty for none
    public List<String> keys(String prefix, String separator) {
        var range = ConsulKeys.entries(prefix);
        if (separator.isEmpty()) {
            return keys.rangeWithoutValues(range, Integer.MAX_VALUE).stream()
                    .map(pair -> ConsulKeys.text(pair.key()))
                    .toList();
        }
        var found = new ArrayList<String>();
        var from = range.from();
        while (true) {
            var first = keys.rangeWithoutValues(new KeyRange(from, range.to()), 1);
            if (first.isEmpty()) {
                return found;
            }
            String key = ConsulKeys.text(first.getFirst().key());
            int end = key.indexOf(separator, prefix.length());
            if (end < 0) {
                found.add(key);
                from = ConsulKeys.next(first.getFirst().key());
            } else {
                String group = key.substring(0, end + separator.length());
                found.add(group);
                from = ConsulKeys.afterAll(group);
            }
        }
    }

    /// The last change of a key, or a later deletion of another one.
    public long revisionOfKey(String key) {
        long revision = changeRevision(ConsulKeys.entry(key));
        return revision == 0 ? lastDeletion(key) : revision;
    }

    public static KeyRange changesOfKey(String key) {
        return KeyRange.single(ConsulKeys.entry(key));
    }

    /// The last change of the keys that begin with the prefix, or a later deletion of another one.
    public long revisionOfKeys(String prefix) {
        long last = lastDeletion(prefix);
        for (KeyValue pair : keys.rangeWithoutValues(ConsulKeys.entries(prefix), Integer.MAX_VALUE)) {
            last = Math.max(last, pair.modRevision());
        }
        var deletions = KeyRange.prefix(ConsulKeys.deletion(prefix));
        for (KeyValue pair : keys.rangeWithoutValues(deletions, Integer.MAX_VALUE)) {
            last = Math.max(last, pair.modRevision());
        }
        return last;
    }

    public static KeyRange changesOfKeys(String prefix) {
        return ConsulKeys.entries(prefix);
    }

    private long lastDeletion(String key) {
        return Math.max(
                changeRevision(ConsulKeys.OTHER_DELETIONS),
                changeRevision(ConsulKeys.deletion(ConsulKeys.folder(key))));
    }

    /// Returns 0 for a key that does not exist.
    private long changeRevision(Bytes key) {
        var pairs = keys.rangeWithoutValues(KeyRange.single(key), 1);
        return pairs.isEmpty() ? 0 : pairs.getFirst().modRevision();
    }

    /// Executes operations that only read.
    public ConsulResponse read(List<KvOperation> operations) {
        return new KvTransaction(this, null).execute(operations);
    }

    public @Nullable Versioned<ConsulSession> session(UUID id) {
        var pair = keys.get(ConsulKeys.session(id));
        return pair == null ? null : RecordCodec.session(pair);
    }

    /// The session that ends with this lease; null if it is not one of a session.
    public @Nullable ConsulSession sessionOf(long lease) {
        for (Bytes key : keys.leaseKeys(lease)) {
            var pair = ConsulKeys.isSession(key) ? keys.get(key) : null;
            if (pair != null) {
                return RecordCodec.session(pair).value();
            }
        }
        return null;
    }

    public List<Versioned<ConsulSession>> sessions() {
        return keys.range(KeyRange.prefix(ConsulKeys.SESSIONS), Integer.MAX_VALUE).stream()
                .map(RecordCodec::session)
                .toList();
    }

    public long revisionOfSessions() {
        return changeRevision(ConsulKeys.LAST_SESSION_CHANGE);
    }

    public static KeyRange changesOfSessions() {
        return KeyRange.single(ConsulKeys.LAST_SESSION_CHANGE);
    }

    /// The last 256 events, the oldest first.
    public List<UserEvent> events() {
        return keys.range(KeyRange.prefix(ConsulKeys.EVENTS), Integer.MAX_VALUE).stream()
                .map(RecordCodec::event)
                .toList();
    }

    public static KeyRange changesOfEvents() {
        return KeyRange.prefix(ConsulKeys.EVENTS);
    }

    public @Nullable Versioned<PreparedQuery> query(UUID id) {
        var pair = keys.get(ConsulKeys.query(id));
        return pair == null ? null : RecordCodec.query(pair);
    }

    /// Finds the query with this name, else the template with the longest name that it begins with.
    /// Ignores the case of ASCII letters. Finds none for a name that is longer than
    /// [PreparedQuery#NAME_LENGTH_MAX].
    public @Nullable Versioned<PreparedQuery> queryFor(String name) {
        if (name.length() > PreparedQuery.NAME_LENGTH_MAX) {
            return null;
        }
        for (int end = name.length(); end >= 0; end--) {
            var query = queryNamed(name.substring(0, end));
            if (query != null
                    && (end == name.length() || query.value().template().matchesPrefix())) {
                return query;
            }
        }
        return null;
    }

    /// Prefers the exact spelling: earlier builds accepted names that differ only in case.
    @Nullable
    Versioned<PreparedQuery> queryNamed(String name) {
        var pair = keys.get(ConsulKeys.queryName(name));
        if (pair == null) {
            pair = keys.get(ConsulKeys.queryName(AsciiCase.lower(name)));
        }
        if (pair == null) {
            pair = keys.get(ConsulKeys.foldedQueryName(name));
        }
        return pair == null ? null : query(ConsulKeys.id(pair.value()));
    }

    public List<Versioned<PreparedQuery>> queries() {
        return keys.range(KeyRange.prefix(ConsulKeys.QUERIES), Integer.MAX_VALUE).stream()
                .map(RecordCodec::query)
                .toList();
    }

    public long revisionOfQueries() {
        return changeRevision(ConsulKeys.LAST_QUERY_CHANGE);
    }

    public static KeyRange changesOfQueries() {
        return KeyRange.single(ConsulKeys.LAST_QUERY_CHANGE);
    }

    long revision() {
        return keys.revision();
    }
}
