package io.althing.cli.migrate.apollo;

import io.althing.cli.migrate.database.SourceDatabase;
import io.althing.cli.migrate.engine.MigrationSource;
import io.althing.cli.migrate.engine.Waits;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.atomic.AtomicLong;

/// Raises the ids of Apollo's notifications above Althing's revision, to prepare for a rollback.
/// Apollo notifies a client only of ids above the last one that the client has seen. A client that
/// returns from Althing has last seen a revision, and would otherwise miss all releases.
///
/// The ids must not jump. Apollo's config service takes each skipped id for a late transaction, and
/// looks it up ten more times. It puts all these ids into one statement, and notifies no client
/// while that statement fails. So this class inserts an empty message for each id, which Apollo
/// ignores. It deletes the empty messages after five minutes or more.
final class NotificationIds {
    /// Allows 5,000 empty messages a second, so that real messages do not wait behind many.
    private static final Duration PAUSE_PER_MESSAGE = Duration.ofNanos(200_000);

    private static final Duration KEPT = Duration.ofMinutes(5);
    private static final int DELETED_MAX = 2_000;

    private final SourceDatabase database;
    private final AtomicLong newest = new AtomicLong();
    private long allowedNanos = System.nanoTime();
    private long markedNanos = System.nanoTime();

    /// The newest id at the time `markedNanos`.
    private long marked;

    /// The empty messages below this id can be deleted; 0 if they are.
    private long deletable;

    NotificationIds(SourceDatabase database) {
        this.database = database;
    }

    long newest() {
        return newest.get();
    }

    void note(long id) {
        newest.accumulateAndGet(id, Math::max);
    }

    long refresh() throws IOException {
        newest.set(database.number("SELECT MAX(Id) FROM ReleaseMessage"));
        return newest.get();
    }

    /// Implements `MigrationSide.advancePast`.
    long advancePast(long number) throws IOException {
        if (Waits.hasPassed(KEPT, markedNanos)) {
            deletable = marked;
            marked = newest();
            markedNanos = System.nanoTime();
        }
        if (deletable > 0 && !deleteSome(deletable)) {
            deletable = 0;
        }
        long gap = number <= newest() ? 0 : number - refresh();
        if (gap <= 0 || gap > MigrationSource.GAP_MAX) {
            return Math.max(0, gap);
        }
        int count = (int) Math.min(gap, MigrationSource.ADVANCE_MAX);
        Waits.pause(Duration.ofNanos(allowedNanos - System.nanoTime()));
        allowedNanos = System.nanoTime() + PAUSE_PER_MESSAGE.multipliedBy(count).toNanos();
        database.run(
                "INSERT INTO ReleaseMessage (Message) VALUES " + String.join(",", Collections.nCopies(count, "('')")));
        return Math.max(0, number - refresh());
    }

    /// Returns whether there may be more to delete.
    private boolean deleteSome(long below) throws IOException {
        return database.number("DELETE FROM ReleaseMessage WHERE Message = '' AND Id < " + below + " ORDER BY Id LIMIT "
                        + DELETED_MAX + "; SELECT ROW_COUNT()")
                == DELETED_MAX;
    }

    /// Deletes the empty messages. The newest message stays, because MySQL 5.7 continues the ids
    /// after the greatest stored one when it restarts.
    void deleteAll() throws IOException {
        long last = refresh();
        while (deleteSome(last)) {
            Waits.pause(Duration.ZERO);
        }
    }
}
