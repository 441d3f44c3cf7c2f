package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationTables.SWEEPS;

import io.althing.platform.state.Row;
import io.althing.platform.state.Table;
import io.althing.store.data.Bytes;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.function.Predicate;

/// Removes rows that no longer differ from a missing row, such as a rate limit that has all its
/// permits again. Programs use such names once, for example one for each user or order.
///
/// Each creation of a name examines the next few rows of its table, in a circle. So the table
/// cannot grow far beyond the rows in use. Timers were rejected, because they would add writes to
/// every use of a name.
enum Sweep {
    COUNTERS,
    RATES;

    private static final int EXAMINED_MAX = 4;

    /// The name after which the next sweep continues.
    record Position(Bytes name) {}

    /// Examines the next rows of `table`, and deletes the unused rows.
    <V> void run(Table<Bytes, V> table, Workspace keys, Predicate<V> isUnused) {
        Position position = SWEEPS.get(keys, this);
        var rest = position == null ? table.all() : table.all().after(position.name);
        boolean reachesEnd = rest.count(keys) <= EXAMINED_MAX;
        List<Row<Bytes, V>> rows = rest.rows(keys, EXAMINED_MAX);
        rows.stream().filter(row -> isUnused.test(row.value())).forEach(row -> table.delete(keys, row.key()));
        if (reachesEnd) {
            SWEEPS.delete(keys, this);
        } else {
            // The position belongs to no user, so it is charged to no account.
            keys.runOnAccount(
                    0, () -> SWEEPS.put(keys, this, new Position(rows.getLast().key())));
        }
    }
}
