package io.althing.protocol.seata.transaction;

import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.Transaction;
import io.althing.store.data.Limit;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;

/// The locks of the database rows that a branch changes.
///
/// @param keys tables with the primary keys of their rows, such as `account:1,2;stock:7`; may be empty
record RowLocks(String resource, String keys) {
    @Limit(of = "rows that one branch of Seata locks or asks for", per = Limit.Per.REQUEST)
    private static final int ROWS_MAX = 100_000;

    private static final int OVERHEAD_BYTES_PER_NAME = 64;

    /// A name repeats its resource and table, so it can be a hundred times as large as its key. Names
    /// are therefore built only when they are needed.
    record Row(String resource, String table, String key) implements Comparable<Row> {
        @Override
        public int compareTo(Row other) {
            return table.equals(other.table) ? key.compareTo(other.key) : table.compareTo(other.table);
        }

        /// Returns the same name for the lock as Seata's server.
        String name() {
            return String.join(BranchSpec.LOCK_SEPARATOR, resource, table, key);
        }
    }

    /// Estimates the memory of the names of all rows.
    long estimatedBytes() {
        long bytes = keys.length();
        for (String table : keys.split(";", ROWS_MAX)) {
            long rows = 1 + table.chars().filter(each -> each == ',').count();
            bytes += rows * (OVERHEAD_BYTES_PER_NAME + resource.length() + table.indexOf(':'));
        }
        return bytes;
    }

    /// Returns the distinct rows.
    ///
    /// @throws IllegalArgumentException if there are too many rows, or a name is too long
    List<Row> rows() {
        if (keys.chars().filter(each -> each == ',' || each == ';').count() >= ROWS_MAX) {
            throw new IllegalArgumentException(
                    "a local transaction can lock at most " + ROWS_MAX + " rows: change fewer rows at once");
        }
        var locks = new LinkedHashSet<Row>();
        for (String table : keys.split(";", -1)) {
            int colon = table.indexOf(':');
            String name = table.substring(0, Math.max(0, colon));
            for (String row : table.substring(colon + 1).split(",", -1)) {
                if (colon > 0 && !row.isBlank()) {
                    locks.add(checked(new Row(resource, name, row)));
                }
            }
        }
        return List.copyOf(locks);
    }

    private static Row checked(Row lock) {
        if (lock.name().length() > BranchSpec.LOCK_LENGTH_MAX) {
            throw new IllegalArgumentException("the JDBC URL, the table and the primary key of a row can have at most "
                    + BranchSpec.LOCK_LENGTH_MAX + " characters together");
        }
        return lock;
    }

    /// Returns the locks that the transaction does not hold yet. Locks of other transactions come
    /// first, so that a large branch with a conflict fails in its first part, before it holds any
    /// row. The free locks follow in sorted order, so that two large branches cannot both fail on
    /// each other's locks.
    static List<Row> missing(TransactionReader reader, String xid, List<Row> locks) {
        var missing = new ArrayDeque<Row>();
        for (Row lock : locks.stream().sorted().toList()) {
            Transaction owner = reader.lockOwner(lock.name());
            if (owner == null) {
                missing.addLast(lock);
            } else if (!owner.id().equals(xid)) {
                missing.addFirst(lock);
            }
        }
        return List.copyOf(missing);
    }
}
