package io.althing.server.history;

import io.althing.server.history.Comparison.Action;
import io.althing.server.history.Comparison.Change;
import io.althing.store.StoreView;
import io.althing.store.data.Bytes;
import io.althing.store.data.ChangeAuthor;
import io.althing.store.data.KeyValue;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.module.StateMachineModules;
import io.althing.store.query.ChangeScan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Compares the current keys, rows, users and roles of two stores, and attributes each difference
/// to the side that has made it. The time grows with the stores, but the memory does not. Neither
/// store may change meanwhile.
public final class StoreComparison {
    private static final Comparator<Change> OLDEST_FIRST = Comparator.comparingLong(Change::revision)
            .thenComparing(Change::kind, Comparator.reverseOrder())
            .thenComparing(Change::name, Comparator.reverseOrder());

    private final ItemNames names;
    private final CommonHistory common;
    private final int listedMax;

    private StoreComparison(ItemNames names, CommonHistory common, int listedMax) {
        this.names = names;
        this.common = common;
        this.listedMax = listedMax;
    }

    /// Compares two stores that were opened with `modules`.
    ///
    /// @param listedMax how many changes of each side are listed; the others are only counted
    public static Comparison of(StoreView first, StoreView second, StateMachineModules modules, int listedMax) {
        List<Integer> keyspaces = new ArrayList<>(List.of(KeyspaceId.CLIENTS));
        keyspaces.addAll(modules.numbers());
        CommonHistory common = CommonHistory.of(first, second, keyspaces);
        var comparison = new StoreComparison(new ItemNames(modules), common, listedMax);
        Findings ofFirst = comparison.new Findings(first, second);
        Findings ofSecond = comparison.new Findings(second, first);
        keyspaces.forEach(keyspace -> compareRows(keyspace, ofFirst, ofSecond));
        return new Comparison(common.lastCommon(), ofFirst.finish(), ofSecond.finish());
    }

    private static void compareRows(int keyspace, Findings first, Findings second) {
        var left = new CurrentRows(first.store, keyspace);
        var right = new CurrentRows(second.store, keyspace);
        KeyValue one = left.next();
        KeyValue other = right.next();
        while (one != null || other != null) {
            int order = one == null ? 1 : other == null ? -1 : one.key().compareTo(other.key());
            KeyValue ofFirst = order <= 0 ? one : null;
            KeyValue ofSecond = order >= 0 ? other : null;
            if (ofFirst == null || ofSecond == null || !left.valueOf(ofFirst).equals(right.valueOf(ofSecond))) {
                first.note(keyspace, ofFirst, ofSecond);
                second.note(keyspace, ofSecond, ofFirst);
            }
            one = order <= 0 ? left.next() : one;
            other = order >= 0 ? right.next() : other;
        }
    }

    /// Collects the changes of one side.
    private final class Findings {
        final StoreView store;
        private final StoreView otherStore;
        private final TreeMap<String, Long> counts = new TreeMap<>();
        private final PriorityQueue<Change> newest = new PriorityQueue<>(OLDEST_FIRST);
        private final Map<Integer, Long> otherCompleteAfter = new TreeMap<>();
        private boolean isCertain = true;

        Findings(StoreView store, StoreView otherStore) {
            this.store = store;
            this.otherStore = otherStore;
        }

        /// Records a row that differs, if this side has changed it.
        void note(int keyspace, @Nullable KeyValue own, @Nullable KeyValue other) {
            if (own == null) {
                if (other != null && other.createRevision() <= common.lastCommon()) {
                    add(keyspace, other.key(), Action.DELETED, 0);
                }
                return;
            }
            boolean isNewerThanOther = other != null && own.modRevision() >= other.modRevision();
            if ((own.modRevision() > common.lastCommon() || isNewerThanOther)
                    && add(keyspace, own.key(), Action.WRITTEN, own.modRevision())) {
                long completeAfter = otherCompleteAfter.computeIfAbsent(
                        keyspace, _ -> CommonHistory.completeAfter(otherStore, keyspace));
                isCertain &= isNewerThanOther
                        || own.modRevision() >= common.firstDifferent()
                        || own.modRevision() > completeAfter;
            }
        }

        /// Returns false for the row of an index, which only repeats another row.
        private boolean add(int keyspace, Bytes key, Action action, long revision) {
            if (!(names.of(keyspace, key) instanceof ItemNames.Item item)) {
                return false;
            }
            boolean mayBeListed =
                    newest.size() < listedMax || revision >= newest.element().revision();
            ChangeAuthor author = mayBeListed && revision != 0 ? authorOf(keyspace, key, revision) : null;
            add(new Change(item.kind(), item.name(), action, revision, author));
            return true;
        }

        private void add(Change change) {
            counts.merge(change.kind(), 1L, Long::sum);
            newest.add(change);
            if (newest.size() > listedMax) {
                newest.remove();
            }
        }

        private @Nullable ChangeAuthor authorOf(int keyspace, Bytes key, long revision) {
            try (ChangeScan scan = store.scanChanges(keyspace)) {
                scan.seek(key, revision);
                return scan.isAuthored(key) && scan.next() instanceof ChangeScan.Change change
                        ? scan.authorOf(change)
                        : null;
            }
        }

        private <T> void noteDifferent(String kind, Map<String, T> own, Map<String, T> other, Function<T, ?> content) {
            own.forEach((name, item) -> {
                T counterpart = other.get(name);
                if (counterpart == null || !content.apply(item).equals(content.apply(counterpart))) {
                    add(new Change(kind, name, Action.DIFFERS, 0, null));
                }
            });
        }

        Comparison.Side finish() {
            noteDifferent(
                    "user",
                    store.auth().users(),
                    otherStore.auth().users(),
                    user -> List.of(user.passwordHash(), user.roles(), user.limits()));
            noteDifferent(
                    "role",
                    store.auth().roles(),
                    otherStore.auth().roles(),
                    role -> List.of(role.rangePermissions(), role.limits()));
            return new Comparison.Side(
                    store.revision(),
                    counts,
                    newest.stream().sorted(OLDEST_FIRST.reversed()).toList(),
                    isCertain);
        }
    }
}
