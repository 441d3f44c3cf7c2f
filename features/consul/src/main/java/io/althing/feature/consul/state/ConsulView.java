package io.althing.feature.consul.state;

import static io.althing.feature.consul.state.ConsulTables.DELETIONS;
import static io.althing.feature.consul.state.ConsulTables.ENTRIES;
import static io.althing.feature.consul.state.ConsulTables.EVENTS;
import static io.althing.feature.consul.state.ConsulTables.LAST_CHANGES;
import static io.althing.feature.consul.state.ConsulTables.LOCK_DELAYS;
import static io.althing.feature.consul.state.ConsulTables.QUERIES;
import static io.althing.feature.consul.state.ConsulTables.QUERY_NAMES;
import static io.althing.feature.consul.state.ConsulTables.SESSIONS;

import io.althing.feature.consul.state.ConsulTables.Change;
import io.althing.platform.state.Row;
import io.althing.platform.state.Slice;
import io.althing.store.StoreView;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.AsciiCase;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads keys, sessions, events and prepared queries from one state of the store, such as
/// `store().keys(ConsulModule.NUMBER)`. Methods that return values read from the disk.
///
/// To implement a blocking query, read the data and call the matching `revisionOf...` method on the
/// same view. Then watch the range that the matching `changesOf...` method returns, starting at the
/// next revision.
public record ConsulView(KeyspaceView keys) {

    /// Returns the name under which permissions refer to a key, `key/KEY`. For a prefix of keys,
    /// the result is the common prefix of their names.
    public static Bytes nameOfKey(String key) {
        return Bytes.utf8("key/" + key);
    }

    /// Returns the name under which permissions refer to the sessions of a node.
    public static Bytes nameOfSession(String node) {
        return Bytes.utf8("session/" + node);
    }

    public static Bytes nameOfEvent(String name) {
        return Bytes.utf8("event/" + name);
    }

    public static Bytes nameOfQuery(String name) {
        return Bytes.utf8("query/" + name);
    }

    public @Nullable KvEntry entry(String key) {
        var row = ENTRIES.row(keys, key);
        return row == null ? null : KvEntry.of(row);
    }

    /// Returns the entries whose keys begin with the prefix, in key order. The stream loads the
    /// entries lazily.
    public Stream<KvEntry> entries(String prefix) {
        return ENTRIES.startingWith(prefix).scan(keys).map(KvEntry::of);
    }

    /// Returns the keys that begin with the prefix. A key that contains the separator after the
    /// prefix is cut off after that separator, and each such folder is returned once. For example,
    /// with the prefix `a/` and the separator `/`, the keys `a/b/1` and `a/b/2` are returned as
    /// `a/b/`.
    ///
    /// @param separator the end of a folder's name; empty to return all keys in full
    public List<String> keys(String prefix, String separator) {
        KeyPage.checkSeparator(separator);
        var rest = ENTRIES.startingWith(prefix);
        if (separator.isEmpty()) {
            return rest.keys(keys, Integer.MAX_VALUE);
        }
        var found = new ArrayList<String>();
        for (var row = rest.first(keys); row != null; row = rest.first(keys)) {
            int end = row.key().indexOf(separator, prefix.length());
            String name = end < 0 ? row.key() : row.key().substring(0, end + separator.length());
            found.add(name);
            rest = end < 0 ? rest.after(name) : rest.beyond(ENTRIES.startingWith(name));
        }
        return found;
    }

    /// Returns the keys that cannot be locked now, because their lock delay is running.
    public List<String> keysInLockDelay() {
        return LOCK_DELAYS.all().keys(keys, Integer.MAX_VALUE);
    }

    /// Returns the revision of the key's latest change, for blocking queries. For a key that does
    /// not exist, returns the revision of the latest deletion that may have removed it, or 0.
    public long revisionOfKey(String key) {
        long revision = lastChange(ENTRIES.where(key));
        return revision == 0 ? lastDeletion(key) : revision;
    }

    public static KeyRange changesOfKey(String key) {
        return KeyRange.single(ENTRIES.bytesOf(key));
    }

    /// Returns the revision of the latest change among the keys that begin with the prefix, for
    /// blocking queries. Deletions are recorded only by folder, so the result can also be the later
    /// revision at which another key was deleted.
    public long revisionOfKeys(String prefix) {
        long deletion = Math.max(lastDeletion(prefix), lastChange(DELETIONS.startingWith(prefix)));
        return Math.max(deletion, lastChange(ENTRIES.startingWith(prefix)));
    }

    public static KeyRange changesOfKeys(String prefix) {
        return ENTRIES.startingWith(prefix).range();
    }

    private long lastDeletion(String key) {
        return Math.max(
                lastChange(LAST_CHANGES.where(Change.OTHER_DELETIONS)),
                lastChange(DELETIONS.where(ConsulTables.folderOf(key))));
    }

    /// Returns the highest revision at which any of the rows was changed, or 0 if there are no
    /// rows. Loads no values.
    private long lastChange(Slice<?, ?> rows) {
        return rows.scan(keys).mapToLong(Row::modRevision).max().orElse(0);
    }

    /// Executes a transaction whose operations only read.
    ///
    /// @throws IllegalArgumentException if an operation tries to write
    public ConsulResponse read(List<KvOperation> operations) {
        return new KvTransaction(keys, null).execute(operations);
    }

    public @Nullable Versioned<ConsulSession> session(UUID id) {
        var row = SESSIONS.row(keys, id);
        return row == null ? null : Versioned.of(row);
    }

    public List<Versioned<ConsulSession>> sessions() {
        return SESSIONS.all().scan(keys).map(Versioned::of).toList();
    }

    public long revisionOfSessions() {
        return lastChange(LAST_CHANGES.where(Change.SESSIONS));
    }

    public static KeyRange changesOfSessions() {
        return KeyRange.single(LAST_CHANGES.bytesOf(Change.SESSIONS));
    }

    /// Returns the last 256 events, the oldest first.
    public List<UserEvent> events() {
        return EVENTS.all().values(keys, Integer.MAX_VALUE);
    }

    public static KeyRange changesOfEvents() {
        return EVENTS.all().range();
    }

    public @Nullable Versioned<PreparedQuery> query(UUID id) {
        var row = QUERIES.row(keys, id);
        return row == null ? null : Versioned.of(row);
    }

    /// Returns the prepared query that answers for a name, or null if there is none. A query with
    /// exactly this name is preferred. Otherwise the result is the template whose name is the
    /// longest prefix of `name`.
    ///
    /// The comparison ignores the case of ASCII letters. A name that is longer than
    /// [PreparedQuery#NAME_LENGTH_MAX] matches nothing.
    public @Nullable Versioned<PreparedQuery> queryFor(String name) {
        return queryFor(name, _ -> true);
    }

    /// Works like [#queryFor(String)], as if only the visible queries existed.
    public @Nullable Versioned<PreparedQuery> queryFor(String name, Predicate<PreparedQuery> isVisible) {
        if (name.length() > PreparedQuery.NAME_LENGTH_MAX) {
            return null;
        }
        for (int end = name.length(); end >= 0; end--) {
            var query = queryNamed(name.substring(0, end));
            if (query != null
                    && isVisible.test(query.value())
                    && (end == name.length() || query.value().template().matchesPrefix())) {
                return query;
            }
        }
        return null;
    }

    @Nullable
    Versioned<PreparedQuery> queryNamed(String name) {
        var row = QUERY_NAMES.where(AsciiCase.lower(name)).first(keys);
        return row == null ? null : query(row.key().id());
    }

    public List<Versioned<PreparedQuery>> queries() {
        return QUERIES.all().scan(keys).map(Versioned::of).toList();
    }

    public long revisionOfQueries() {
        return lastChange(LAST_CHANGES.where(Change.QUERIES));
    }

    public static KeyRange changesOfQueries() {
        return KeyRange.single(LAST_CHANGES.bytesOf(Change.QUERIES));
    }

    /// Returns the keys with a prefix in order, without reading their values.
    public Stream<String> keyNames(String prefix) {
        return ConsulTables.ENTRIES.startingWith(prefix).scan(keys).map(Row::key);
    }

    /// Returns the rows of the keys with a prefix. The row of a locked key has a lease.
    public static Slice<String, ?> sliceOfKeys(String prefix) {
        return ENTRIES.startingWith(prefix);
    }

    public int keyCount() {
        return ENTRIES.all().count(keys);
    }

    /// Returns the range of the rows that store the keys with a prefix.
    public static KeyRange rowsOfKeys(String prefix) {
        return ENTRIES.startingWith(prefix).range();
    }

    /// Returns the key that a row in [#changesOfKeys] stores.
    public static String keyOf(Bytes row) {
        return ENTRIES.keyOf(row);
    }

    /// Returns the id of the session that holds the stand-ins of the migration with this lease.
    public static UUID sessionOfStandIns(long lease) {
        return new UUID(0, lease);
    }

    /// Returns how many keys the session with this lease has locked.
    public int lockCount(long lease) {
        return ENTRIES.attachedTo(keys, lease).size();
    }

    public static ConsulView of(StoreView store) {
        return new ConsulView(store.keys(ConsulModule.NUMBER));
    }
}
