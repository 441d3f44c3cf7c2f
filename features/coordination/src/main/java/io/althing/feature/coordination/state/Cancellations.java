package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationTables.CANCELLED;
import static io.althing.feature.coordination.state.CoordinationTables.PAST_CANCELLATIONS;

import io.althing.platform.state.Row;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Limit;
import io.althing.store.module.Workspace;
import java.util.Collections;
import java.util.Comparator;

/// Remembers cancelled requests, because a request may arrive after its cancellation, and must not
/// be executed then.
///
/// A session has the last cancellation of up to 64 owners. From feature level 2 on, a cancellation
/// that a newer one displaces is kept for a fixed time in another table.
final class Cancellations {
    @Limit(
            of = "time for which a cancelled request for a lock is recognised",
            per = Limit.Per.OWNER,
            unit = Limit.Unit.MILLISECONDS,
            beyond = "it can be granted if it arrives later")
    private static final long KEPT_MILLIS = 600_000;

    private static final int OWNERS_MAX = 64;

    /// Each new row deletes up to this many expired rows, so that the table shrinks again.
    private static final int DELETIONS_MAX = 16;

    /// The end of a session deletes up to this many displaced rows. Any others expire.
    private static final int SESSION_DELETIONS_MAX = 10_000;

    record CancelledKey(OwnerId ownerId, long request) {}

    private Cancellations() {}

    static boolean contains(Workspace keys, OwnerId who, long request) {
        return CANCELLED.get(keys, who) instanceof Long last && last == request
                || keepsPast(keys) && PAST_CANCELLATIONS.table().contains(keys, new CancelledKey(who, request));
    }

    static void add(Workspace keys, OwnerId who, long request) {
        if (keepsPast(keys) && CANCELLED.get(keys, who) instanceof Long last && last != request) {
            keep(keys, who, last);
        }
        CANCELLED.put(keys, who, request);
        var all = CANCELLED.where(who.session()).rows(keys, OWNERS_MAX + 1);
        if (all.size() > OWNERS_MAX) {
            var oldest = Collections.min(all, Comparator.comparingLong(Row::modRevision));
            if (keepsPast(keys)) {
                keep(keys, oldest.key(), oldest.value());
            }
            CANCELLED.delete(keys, oldest.key());
        }
    }

    static void sessionEnded(Workspace keys, long session) {
        if (CANCELLED.where(session).delete(keys, Integer.MAX_VALUE) > 0 && keepsPast(keys)) {
            PAST_CANCELLATIONS.table().where(session).delete(keys, SESSION_DELETIONS_MAX);
        }
    }

    static void deleteExpired(Workspace keys, int limit) {
        PAST_CANCELLATIONS.deleteExpired(keys, KEPT_MILLIS, limit);
    }

    private static void keep(Workspace keys, OwnerId who, long request) {
        deleteExpired(keys, DELETIONS_MAX);
        PAST_CANCELLATIONS.table().put(keys, new CancelledKey(who, request), keys.calendarMillis());
    }

    private static boolean keepsPast(Workspace keys) {
        return keys.featureLevel() >= FeatureLevel.SECOND;
    }
}
