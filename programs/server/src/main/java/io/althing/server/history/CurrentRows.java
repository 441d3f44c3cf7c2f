package io.althing.server.history;

import io.althing.store.StoreView;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.encoding.KeyspaceId;
import java.util.ArrayDeque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads the current rows of one keyspace in the order of their keys, a page at a time.
final class CurrentRows {
    private static final int PAGE_ROWS = 500;

    private final StoreView store;
    private final int keyspace;
    private final ArrayDeque<KeyValue> page = new ArrayDeque<>();
    private Bytes from = Bytes.EMPTY;

    CurrentRows(StoreView store, int keyspace) {
        this.store = store;
        this.keyspace = keyspace;
    }

    /// Returns the next row, possibly without its value, or null at the end.
    @Nullable
    KeyValue next() {
        if (page.isEmpty()) {
            var rest = new KeyRange(from, null);
            page.addAll(
                    keyspace == KeyspaceId.CLIENTS
                            ? store.rangeUnchecked(RangeQuery.withoutValues(rest, PAGE_ROWS))
                                    .pairs()
                            : store.keys(keyspace).rangeWithoutValues(rest, PAGE_ROWS));
            if (!page.isEmpty()) {
                from = Objects.requireNonNull(
                        KeyRange.single(page.getLast().key()).to());
            }
        }
        return page.poll();
    }

    Bytes valueOf(KeyValue row) {
        KeyValue whole = keyspace == KeyspaceId.CLIENTS
                ? store.rangeUnchecked(RangeQuery.of(KeyRange.single(row.key())))
                        .pairs()
                        .getFirst()
                : store.keys(keyspace).get(row.key());
        return Objects.requireNonNull(whole).value();
    }
}
