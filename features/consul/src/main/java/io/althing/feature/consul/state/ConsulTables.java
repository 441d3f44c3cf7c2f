package io.althing.feature.consul.state;

import io.althing.platform.state.Empty;
import io.althing.platform.state.Retention;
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

    /// The kinds of change whose latest revision is recorded in [ConsulTables#LAST_CHANGES].
    /// Blocking queries need this revision even if the change was a deletion, which leaves no row.
    enum Change {
        SESSIONS,
        QUERIES,
        /// Stands for all deletions whose rows were removed from [ConsulTables#DELETIONS] because
        /// that table was full.
        OTHER_DELETIONS
    }

    /// Consul's keys with their values. A locked key is attached to the lease of the session that
    /// holds the lock.
    static final Table<String, Content> ENTRIES = Table.of(1, "entries", String.class, Content.class)
            .retention(
                    Retention.ownedByUsers("A user deletes the key, or a session with the behaviour `delete` ends."));

    /// The keys that cannot be locked because their lock delay is running. Each row is attached to
    /// a lease that expires at the end of the delay.
    static final Table<String, Empty> LOCK_DELAYS =
            Table.ofKeys(2, "lock_delays", String.class).retention(Retention.automatic("The lock delay ends."));

    /// The folders in which keys were deleted. The revision of a row is the revision of the latest
    /// deletion in that folder.
    static final Table<String, Empty> DELETIONS = Table.ofKeys(3, "deletions", String.class)
            .retention(Retention.limitedTo(
                            KvWriter.DELETION_FOLDERS_MAX,
                            "A deletion empties the table if it is full, or was started on an earlier day.")
                    .harmlessBecause("A blocking query then returns once without a change."));

    /// The time at which [#DELETIONS] was last empty. Its only key is 0.
    static final Table<Integer, Long> DELETIONS_START =
            Table.of(30, "deletions_start", Integer.class, Long.class).retention(Retention.fixedRows(1));

    /// The sessions by id. Each row is attached to the lease of its session.
    static final Table<UUID, ConsulSession> SESSIONS = Table.of(4, "sessions", UUID.class, ConsulSession.class)
            .retention(
                    Retention.ownedByUsers("A user destroys the session, its TTL ends, or one of its checks fails."));

    /// The most recent user events, keyed by the revision at which they were fired.
    static final Table<Long, UserEvent> EVENTS = Table.of(5, "events", Long.class, UserEvent.class)
            .retention(Retention.limitedTo(ConsulModule.EVENTS_MAX, "A new event replaces the oldest event.")
                    .harmlessBecause("As in Consul, the delivery of events is not guaranteed."));

    static final Table<QueryName, Empty> QUERY_NAMES = Table.ofKeys(6, "query_names", QueryName.class);

    /// The prepared queries by id. A query that belongs to a session is attached to the lease of
    /// that session.
    static final Table<UUID, PreparedQuery> QUERIES = Table.of(7, "queries", UUID.class, PreparedQuery.class)
            .indexedBy(
                    QUERY_NAMES,
                    (id, query) ->
                            query.hasName() ? List.of(new QueryName(AsciiCase.lower(query.name()), id)) : List.of())
            .retention(Retention.ownedByUsers("A user deletes the query, or its session ends."));

    /// Has one row for each kind of [Change]. Every change of that kind writes the row again, so
    /// the row's revision is the revision of the latest change.
    static final Table<Change, Empty> LAST_CHANGES =
            Table.ofKeys(8, "last_changes", Change.class).retention(Retention.fixedRows(Change.values().length));

    private static final String UNTIL_CONFIRMED =
            "The follower of the migration confirms all keys, or the operator finishes the migration.";

    /// The prefixes of the migrations that have unconfirmed keys; see [Confirmations]. The rows of
    /// this table and of the next two are attached to the lease of their migration.
    static final Table<String, Empty> UNCONFIRMED = Table.ofKeys(31, "unconfirmed", String.class)
            .retention(Retention.limitedTo(Confirmations.MIGRATIONS_MAX, UNTIL_CONFIRMED)
                    .harmlessBecause("A further migration is refused."));

    /// The unconfirmed names for which clients wait.
    static final Table<KeyScope, Empty> REQUESTED = Table.ofKeys(32, "requested_names", KeyScope.class)
            .retention(Retention.limitedTo(Confirmations.NAMES_MAX, UNTIL_CONFIRMED)
                    .harmlessBecause("Requests for further names wait until all keys are confirmed."));

    /// The names that the follower has confirmed on request.
    static final Table<KeyScope, Empty> CONFIRMED = Table.ofKeys(33, "confirmed_names", KeyScope.class)
            .retention(Retention.limitedTo(Confirmations.NAMES_MAX, UNTIL_CONFIRMED)
                    .harmlessBecause("Requests for further names wait until all keys are confirmed."));

    static final List<Table<?, ?>> ALL = List.of(
            ENTRIES,
            LOCK_DELAYS,
            DELETIONS,
            SESSIONS,
            EVENTS,
            QUERIES,
            LAST_CHANGES,
            DELETIONS_START,
            UNCONFIRMED,
            REQUESTED,
            CONFIRMED);

    private ConsulTables() {}

    /// Returns the key up to and including its last slash, or the empty string if it has no slash.
    static String folderOf(String key) {
        return key.substring(0, key.lastIndexOf('/') + 1);
    }
}
