package io.althing.platform.team;

import io.althing.store.StoreView;
import io.althing.store.auth.Team;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One part of a team's data, as the commands that export, restore and delete that data see it. A
/// part is one table of a feature, or one range of etcd's keys. Its rows are handled in their
/// stored form.
public interface TeamPart {

    /// The name of the parts that hold etcd's keys.
    String KEYS = "etcd";

    /// A row in its stored form.
    ///
    /// @param value null for a live row (see `TeamRestore.live`), and in a request to delete the
    ///     row
    record StoredRow(Bytes key, @Nullable Bytes value) {}

    /// The rows of a team among a bounded number of rows.
    ///
    /// @param next the key at which the next page begins; null after the last page
    record RowPage(List<StoredRow> rows, @Nullable Bytes next) {
        static final int EXAMINED_MAX = 1_000;
        static final int BYTES_MAX = 512 << 10;
    }

    /// Returns `etcd`, or the names of the state machine and the table, such as `config/releases`.
    String name();

    /// Returns whether a cluster with this feature level has the part.
    default boolean existsAt(int featureLevel) {
        return true;
    }

    RowPage read(StoreView store, Team team, Bytes from);

    /// Returns the parts of a team in the order of a restore.
    ///
    /// @param names the ranges of etcd's keys that the team owns
    static List<TeamPart> all(List<KeyRange> names, List<TeamTables> machines) {
        List<TeamPart> parts = new ArrayList<>();
        KeyRange last = null;
        for (KeyRange range : names.stream()
                .sorted(Comparator.comparing(KeyRange::from).thenComparing(KeyRange::isSingle))
                .toList()) {
            if (last == null || !last.contains(range.from())) {
                parts.add(new OfKeys(range));
                last = range;
            }
        }
        machines.forEach(each -> parts.addAll(each.parts()));
        return parts;
    }

    /// A range of etcd's keys.
    record OfKeys(KeyRange range) implements TeamPart {
        @Override
        public String name() {
            return KEYS;
        }

        @Override
        public RowPage read(StoreView store, Team team, Bytes from) {
            var rest = new KeyRange(from.compareTo(range.from()) > 0 ? from : range.from(), range.to());
            if (rest.isEmpty()) {
                return new RowPage(List.of(), null);
            }
            List<StoredRow> rows = new ArrayList<>();
            long bytes = 0;
            for (KeyValue listed : store.rangeUnchecked(RangeQuery.withoutValues(rest, RowPage.EXAMINED_MAX + 1))
                    .pairs()) {
                if (rows.size() == RowPage.EXAMINED_MAX || bytes >= RowPage.BYTES_MAX) {
                    return new RowPage(rows, listed.key());
                }
                for (KeyValue pair : store.rangeUnchecked(RangeQuery.of(KeyRange.single(listed.key())))
                        .pairs()) {
                    rows.add(new StoredRow(pair.key(), pair.lease() == 0 ? pair.value() : null));
                    bytes += pair.key().length() + pair.value().length();
                }
            }
            // Listed keys may have expired meanwhile, so only an empty page is known to be the last.
            return new RowPage(
                    rows,
                    rows.isEmpty()
                            ? null
                            : KeyRange.single(rows.getLast().key()).to());
        }
    }
}
