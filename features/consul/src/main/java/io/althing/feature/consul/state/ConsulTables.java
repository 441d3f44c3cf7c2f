package io.althing.feature.consul.state;

import io.althing.platform.state.Empty;
import io.althing.platform.state.Table;
import io.althing.store.data.Bytes;
import io.althing.store.module.AsciiCase;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The tables of [ConsulModule].
final class ConsulTables {
    /// The stored part of a [KvEntry].
    record Content(
            Bytes value,
            long flags,
            long lockIndex,
            @Nullable UUID session) {
        static final Content NONE = new Content(Bytes.EMPTY, 0, 0, null);

        Content released() {
            return new Content(value, flags, lockIndex, null);
        }
    }

    record QueryName(String lowerCase, UUID id) {}

    /// Changes that may leave no row, but whose revision blocking queries need.
    enum Change {
        SESSIONS,
        QUERIES,
        /// The deletions that [ConsulTables#DELETIONS] has forgotten.
        OTHER_DELETIONS
    }

    /// A locked key is attached to the lease of its session.
    static final Table<String, Content> ENTRIES = Table.of(1, "entries", String.class, Content.class);

    /// The keys that no session can lock, each attached to a lease that ends with the delay.
    static final Table<String, Empty> LOCK_DELAYS = Table.ofKeys(2, "lock_delays", String.class);

    /// The folders in which keys were deleted. The revision of a row is that of the last deletion.
    static final Table<String, Empty> DELETIONS = Table.ofKeys(3, "deletions", String.class);

    /// A session is attached to its lease.
    static final Table<UUID, ConsulSession> SESSIONS = Table.of(4, "sessions", UUID.class, ConsulSession.class);

    /// The last events, by their revision.
    static final Table<Long, UserEvent> EVENTS = Table.of(5, "events", Long.class, UserEvent.class);

    static final Table<QueryName, Empty> QUERY_NAMES = Table.ofKeys(6, "query_names", QueryName.class);

    /// A query of a session is attached to the lease of that session.
    static final Table<UUID, PreparedQuery> QUERIES = Table.of(7, "queries", UUID.class, PreparedQuery.class)
            .indexedBy(
                    QUERY_NAMES,
                    (id, query) ->
                            query.hasName() ? List.of(new QueryName(AsciiCase.lower(query.name()), id)) : List.of());

    /// A row is written with each change of its kind.
    static final Table<Change, Empty> LAST_CHANGES = Table.ofKeys(8, "last_changes", Change.class);

    static final List<Table<?, ?>> ALL =
            List.of(ENTRIES, LOCK_DELAYS, DELETIONS, SESSIONS, EVENTS, QUERIES, LAST_CHANGES);

    private ConsulTables() {}

    /// Returns the part of a key up to and with its last slash.
    static String folderOf(String key) {
        return key.substring(0, key.lastIndexOf('/') + 1);
    }
}
