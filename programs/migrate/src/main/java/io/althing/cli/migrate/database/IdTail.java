package io.althing.cli.migrate.database;

import io.althing.cli.migrate.database.MySqlConnection.Row;
import io.althing.cli.migrate.engine.NameFeed;
import io.althing.cli.migrate.engine.Waits;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Reads the rows that are added to a table with `AUTO_INCREMENT` ids. The work depends only on the
/// number of new rows.
///
/// A row gets its id before its transaction commits, so it can appear after rows with greater ids.
/// Therefore each *gap* in the ids is read again. A gap is given up only after a locking read,
/// which waits for the transactions that have inserted into it.
public final class IdTail {
    private static final int PAGE_ROWS = 5_000;

    /// A new tail looks for gaps among this many of the last ids.
    private static final int RECENT_IDS = 2_000;

    /// Covers the time between the choice of an id and the insertion, in which nothing is locked.
    private static final Duration GAP_AGE = Duration.ofSeconds(10);

    /// The rows to read.
    ///
    /// @param table the table with its alias, if it has one
    /// @param joins the other tables, which must not add or remove rows
    /// @param columns the columns that follow the id
    public record Query(String table, String id, String joins, String columns) {
        private String select() {
            return "SELECT " + id + ", " + columns + " FROM " + table + " " + joins + " WHERE";
        }
    }

    private record Gap(long last, long foundNanos) {}

    private final SourceDatabase database;
    private final Query query;
    private final Duration gapAge;
    private final long breaks;

    /// The ranges of missing ids, by their first id.
    private final NavigableMap<Long, Gap> gaps = new TreeMap<>();

    private long last;

    IdTail(SourceDatabase database, Query query, long position, Duration gapAge) {
        this.database = database;
        this.query = query;
        this.last = position;
        this.gapAge = gapAge;
        this.breaks = database.breaks();
    }

    /// Returns a tail of the rows with ids above a [#position].
    public static IdTail after(SourceDatabase database, Query query, long position) {
        return new IdTail(database, query, position, GAP_AGE);
    }

    /// Returns a tail of the rows that are committed from now on.
    public static IdTail fromNow(SourceDatabase database, Query query) throws IOException {
        long newest = database.number("SELECT MAX(" + query.id() + ") FROM " + query.table());
        IdTail tail = after(database, query, Math.max(0, newest - RECENT_IDS));
        tail.take(_ -> {});
        return tail;
    }

    /// Passes on all rows that were committed before this call, and that no earlier call has
    /// passed on. After a failure, the next call continues.
    ///
    /// @throws NameFeed.Lost if a connection has broken. The database may have lost its last
    ///     transactions, and would then give their ids to other rows
    public void take(Consumer<Row> rows) throws IOException {
        if (database.breaks() != breaks) {
            throw new NameFeed.Lost("the connection to the database was lost");
        }
        readGaps(rows);
        List<Row> page;
        long from = last;
        do {
            page = database.run(query.select() + " " + query.id() + " > " + last + " ORDER BY " + query.id() + " LIMIT "
                    + PAGE_ROWS);
            for (Row row : page) {
                if (row.number(0) > last + 1) {
                    gaps.put(last + 1, new Gap(row.number(0) - 1, System.nanoTime()));
                }
                last = row.number(0);
                rows.accept(row);
            }
            if (page.size() == PAGE_ROWS && last - from > NameFeed.NAMES_MAX || gaps.size() > NameFeed.NAMES_MAX) {
                throw new NameFeed.Lost("the source has changed too much");
            }
        } while (page.size() == PAGE_ROWS);
    }

    private void readGaps(Consumer<Row> rows) throws IOException {
        List<String> all = new ArrayList<>();
        List<String> old = new ArrayList<>();
        long endOfOld = 0;
        for (Map.Entry<Long, Gap> gap : gaps.entrySet()) {
            all.add(query.id() + " BETWEEN " + gap.getKey() + " AND "
                    + gap.getValue().last());
            // Gaps with lower ids were found earlier.
            if (Waits.hasPassed(gapAge, gap.getValue().foundNanos())) {
                old.add(all.getLast());
                endOfOld = gap.getValue().last();
            }
        }
        database.anyOf("SELECT " + query.id() + " FROM " + query.table() + " WHERE", old, "LOCK IN SHARE MODE");
        for (Row row : database.anyOf(query.select(), all, "")) {
            long id = row.number(0);
            Map.Entry<Long, Gap> around = gaps.floorEntry(id);
            Gap gap = around.getValue();
            gaps.remove(around.getKey());
            if (around.getKey() < id) {
                gaps.put(around.getKey(), new Gap(id - 1, gap.foundNanos()));
            }
            if (id < gap.last()) {
                gaps.put(id + 1, gap);
            }
            rows.accept(row);
        }
        gaps.headMap(endOfOld, true).clear();
    }

    /// Returns the id up to which all rows have been passed on.
    public long position() {
        return gaps.isEmpty() ? last : gaps.firstKey() - 1;
    }

    /// Returns the greatest id that has been passed on.
    public long last() {
        return last;
    }
}
