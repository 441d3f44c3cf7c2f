package io.althing.store.keyspace;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.encoding.DeferredRows;
import io.althing.store.watch.KeyChange;
import io.althing.store.watch.LargeDeletion;
import io.althing.store.watch.LargeRevision;
import io.althing.store.watch.RevisionChanges;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Collects the changes that one command makes in one keyspace, and combines them to a revision, in
/// which each key has at most one change.
final class CommandChanges {
    private static final int SEARCHED_CHANGES_MAX = 16;
    private static final Comparator<KeyChange> BY_KEY =
            (one, other) -> one.pair().key().compareTo(other.pair().key());

    /// The first and the last of several changes of one key.
    private record Repeat(KeyChange first, KeyChange last) {}

    private final boolean isOfModule;

    /// The changes that are not part of a large deletion. The list only grows or is replaced.
    private List<KeyChange> changes = new ArrayList<>(2);

    private List<LargeDeletion> largeDeletions = List.of();
    private boolean hasRepeats;
    private boolean hasDeletes;

    /// Whether the command has changed a key that existed before it.
    private boolean hasChangedOldKey;

    /// Until then, the number of keys that the command has created and not deleted again.
    private int newKeys;

    CommandChanges(boolean isOfModule) {
        this.isOfModule = isOfModule;
    }

    List<KeyChange> withoutLargeDeletions() {
        return changes;
    }

    List<LargeDeletion> largeDeletions() {
        return largeDeletions;
    }

    /// @param old the entry that the put replaces; null for a new key
    void put(KeyValue pair, @Nullable KeyEntry old, long account) {
        hasRepeats |= old == null ? hasDeletes && mayHaveChanged(pair.key()) : old.modRevision == pair.modRevision();
        hasChangedOldKey |= old != null && old.modRevision < pair.modRevision();
        newKeys += old == null ? 1 : 0;
        changes.add(new KeyChange(false, pair, KeyEntry.superseded(old), account));
    }

    /// Most commands have few changes, and searching them costs less than removing repeats that do
    /// not exist.
    private boolean mayHaveChanged(Bytes key) {
        if (changes.size() > SEARCHED_CHANGES_MAX) {
            return true;
        }
        for (KeyChange change : changes) {
            if (change.pair().key().equals(key)) {
                return true;
            }
        }
        return false;
    }

    void delete(KeyEntry old, long at) {
        hasDeletes = true;
        hasRepeats |= old.modRevision == at;
        hasChangedOldKey |= old.modRevision < at;
        newKeys--;
        changes.add(old.deletionAt(at));
    }

    /// Adds the deletion of all keys of a range as a [LargeDeletion].
    void deleteMany(KeyRange range, List<KeyEntry> entries, long at) {
        int place = changes.size()
                + largeDeletions.stream().mapToInt(LargeDeletion::count).sum();
        var deletion = KeyEntry.deletionOf(entries, new DeferredRows.Note(at, place, range));
        largeDeletions =
                Stream.concat(largeDeletions.stream(), Stream.of(deletion)).toList();
    }

    /// Returns whether anything was added, even if the changes have cancelled each other.
    boolean isUsed() {
        return !changes.isEmpty() || !largeDeletions.isEmpty();
    }

    /// A key that a module creates and deletes in one command leaves no trace.
    boolean hasEffect() {
        return isOfModule ? hasChangedOldKey || newKeys > 0 : isUsed();
    }

    /// Returns the changes of the revision: those of clients in the order in which they were made,
    /// and those of a module in key order. A large deletion becomes ordinary changes if the command
    /// may have changed a key twice, or has changed other keys in its range.
    List<KeyChange> finish() {
        if (!largeDeletions.isEmpty()) {
            var all = new LargeRevision(changes, largeDeletions);
            if (!hasRepeats && largeDeletions.stream().noneMatch(this::hasOtherChangeInRange)) {
                return all;
            }
            largeDeletions = List.of();
            return lastOfEachKey(all);
        }
        if (!isOfModule) {
            return hasRepeats ? lastOfEachKey(changes) : changes;
        }
        changes.sort(BY_KEY);
        var kept = hasRepeats ? lastOfEachKey(changes) : changes;
        kept.removeIf(change -> change.isDelete() && change.previousRevision() == 0);
        return kept;
    }

    /// After a crash, all keys in the range of an unfinished deletion are taken to be its own. So no
    /// other change of the revision may be in that range, not even one of another large deletion.
    private boolean hasOtherChangeInRange(LargeDeletion deletion) {
        KeyRange range = deletion.range();
        return changes.stream().anyMatch(change -> range.contains(change.pair().key()))
                || largeDeletions.stream()
                        .anyMatch(
                                other -> other.firstPlace() != deletion.firstPlace() && range.overlaps(other.range()));
    }

    /// Keeps only the last change of each key, because a key has only one version in a revision.
    /// The kept change refers to the version that the key had before its first change.
    @SuppressWarnings("ReferenceEquality") // Only its identity tells the last change from an equal one.
    private static List<KeyChange> lastOfEachKey(List<KeyChange> all) {
        // The sort is stable, and takes linear time for the changes of a range, which are in order.
        var sorted = new ArrayList<>(all);
        sorted.sort(BY_KEY);
        var repeats = new TreeMap<Bytes, Repeat>();
        int first = 0;
        for (int end = 1; end <= sorted.size(); end++) {
            if (end == sorted.size() || BY_KEY.compare(sorted.get(first), sorted.get(end)) != 0) {
                if (end - first > 1) {
                    repeats.put(sorted.get(first).pair().key(), new Repeat(sorted.get(first), sorted.get(end - 1)));
                }
                first = end;
            }
        }
        var kept = new ArrayList<KeyChange>();
        for (KeyChange change : all) {
            Repeat repeat = repeats.get(change.pair().key());
            if (repeat == null) {
                kept.add(change);
            } else if (repeat.last == change) {
                kept.add(new KeyChange(change.isDelete(), change.pair(), repeat.first.previous(), change.account()));
            }
        }
        return kept;
    }

    /// Creates a savepoint. Running the returned action removes all later changes.
    Runnable savepoint() {
        var savedChanges = changes;
        int savedCount = changes.size();
        var savedDeletions = largeDeletions;
        boolean hadRepeats = hasRepeats;
        boolean hadDeletes = hasDeletes;
        boolean hadChangedOldKey = hasChangedOldKey;
        int savedNewKeys = newKeys;
        return () -> {
            changes = new ArrayList<>(savedChanges.subList(0, savedCount));
            largeDeletions = savedDeletions;
            hasRepeats = hadRepeats;
            hasDeletes = hadDeletes;
            hasChangedOldKey = hadChangedOldKey;
            newKeys = savedNewKeys;
        };
    }

    /// Begins the next command.
    void clear() {
        changes = new ArrayList<>(2);
        largeDeletions = List.of();
        hasRepeats = false;
        hasDeletes = false;
        hasChangedOldKey = false;
        newKeys = 0;
    }

    /// Returns the position of the change with the smallest key in a range, or -1 if there is none.
    int placeOfSmallestKey(RevisionChanges changes, KeyRange range) {
        int found = -1;
        Bytes smallest = null;
        for (int place = 0; place < changes.keyChanges().size(); place++) {
            Bytes key = changes.peek(place).pair().key();
            if (range.contains(key) && (smallest == null || key.compareTo(smallest) < 0)) {
                smallest = key;
                found = place;
            }
            for (LargeDeletion deletion : largeDeletions) {
                // The keys of a large deletion are sorted.
                if (deletion.firstPlace() == place) {
                    place += deletion.count() - 1;
                    break;
                }
            }
        }
        return found;
    }

    boolean isInLargeDeletion(int place) {
        for (int i = 0; i < largeDeletions.size(); i++) {
            if (largeDeletions.get(i).hasPlace(place)) {
                return true;
            }
        }
        return false;
    }
}
