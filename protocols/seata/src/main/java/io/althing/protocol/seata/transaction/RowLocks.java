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

    /// Estimates the memory of [#names]. It far exceeds that of the keys, as each name repeats its resource and table.
    long estimatedBytes() {
        long bytes = keys.length();
        for (String table : keys.split(";", ROWS_MAX)) {
            long rows = 1 + table.chars().filter(each -> each == ',').count();
            bytes += rows * (OVERHEAD_BYTES_PER_NAME + resource.length() + table.indexOf(':'));
        }
        return bytes;
    }

    /// Returns the lock name of each row. The names are the same as in Seata's server.
    ///
    /// @throws IllegalArgumentException if there are too many rows, or a name is too long
    List<String> names() {
        if (keys.chars().filter(each -> each == ',' || each == ';').count() >= ROWS_MAX) {
            throw new IllegalArgumentException(
                    "a local transaction can lock at most " + ROWS_MAX + " rows: change fewer rows at once");
        }
        var locks = new LinkedHashSet<String>();
        for (String table : keys.split(";", -1)) {
            int colon = table.indexOf(':');
            for (String row : table.substring(colon + 1).split(",", -1)) {
                if (colon > 0 && !row.isBlank()) {
                    locks.add(
                            checked(String.join(BranchSpec.LOCK_SEPARATOR, resource, table.substring(0, colon), row)));
                }
            }
        }
        return List.copyOf(locks);
    }

    private static String checked(String lock) {
        if (lock.length() > BranchSpec.LOCK_LENGTH_MAX) {
            throw new IllegalArgumentException("the JDBC URL, the table and the primary key of a row can have at most "
                    + BranchSpec.LOCK_LENGTH_MAX + " characters together");
        }
        return lock;
    }

    /// Returns the locks that the transaction does not hold yet. Locks of other transactions come
    /// first, so that a large branch with a conflict fails in its first part, before it holds any
    /// row. The free locks follow in sorted order, so that two large branches cannot both fail on
    /// each other's locks.
    static List<String> missing(TransactionReader reader, String xid, List<String> locks) {
        var missing = new ArrayDeque<String>();
        for (String lock : locks.stream().sorted().toList()) {
            Transaction owner = reader.lockOwner(lock);
            if (owner == null) {
                missing.addLast(lock);
            } else if (!owner.id().equals(xid)) {
                missing.addFirst(lock);
            }
        }
        return List.copyOf(missing);
    }
}
