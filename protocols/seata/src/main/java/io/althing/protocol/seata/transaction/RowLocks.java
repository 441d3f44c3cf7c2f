package io.althing.protocol.seata.transaction;

import io.althing.feature.transactions.state.model.BranchSpec;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Names of the rows that a branch changes.
final class RowLocks {
    private RowLocks() {}

    /// Returns a name for each row, the same that Seata's server uses.
    ///
    /// @param keys such as `account:1,2;stock:7`: tables with the values of their primary keys.
    ///     Null or empty for none
    static List<String> of(String resource, @Nullable String keys) {
        var locks = new LinkedHashSet<String>();
        if (keys != null) {
            for (String table : keys.split(";", -1)) {
                int colon = table.indexOf(':');
                for (String row : table.substring(colon + 1).split(",", -1)) {
                    if (colon > 0 && !row.isBlank()) {
                        locks.add(String.join(BranchSpec.LOCK_SEPARATOR, resource, table.substring(0, colon), row));
                    }
                }
            }
        }
        return new ArrayList<>(locks);
    }
}
