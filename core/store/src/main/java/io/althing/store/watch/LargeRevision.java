package io.althing.store.watch;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/// The changes of a revision that has a [LargeDeletion]. Thread-safe.
public final class LargeRevision extends AbstractList<KeyChange> implements RandomAccess {
    final List<KeyChange> others;
    private final List<LargeDeletion> deletions;

    /// The changes that [#get] has returned, so that all watchers share them. If two threads create
    /// the same change at once, either one serves.
    private final @Nullable KeyChange[] shared;

    /// Combines the changes of a revision.
    ///
    /// @param others the changes that are not part of a large deletion, in their order
    /// @param deletions sorted by their places
    public LargeRevision(List<KeyChange> others, List<LargeDeletion> deletions) {
        this.others = others;
        this.deletions = List.copyOf(deletions);
        this.shared = new @Nullable
                KeyChange
                [others.size()
                        + deletions.stream().mapToInt(LargeDeletion::count).sum()];
    }

    @Override
    public int size() {
        return shared.length;
    }

    @Override
    public KeyChange get(int place) {
        KeyChange change = shared[place];
        if (change == null) {
            change = peek(place);
            shared[place] = change;
        }
        return change;
    }

    KeyChange peek(int place) {
        int skipped = 0;
        for (int i = 0; i < deletions.size(); i++) {
            LargeDeletion deletion = deletions.get(i);
            if (deletion.hasPlace(place)) {
                return deletion.changes().apply(place - deletion.firstPlace());
            }
            skipped += deletion.firstPlace() < place ? deletion.count() : 0;
        }
        return others.get(place - skipped);
    }
}
