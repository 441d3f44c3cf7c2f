package io.althing.store.query;

import io.althing.store.encoding.ChangeRows;
import io.althing.store.keyspace.PendingKeyspace;
import io.althing.store.query.HistoryRows.Deletion;
import io.althing.store.watch.KeyChange;
import io.althing.store.watch.LargeDeletion;
import io.althing.store.watch.RevisionChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Finds the deletions of clients' keys that the engine may lack: those of unpublished revisions,
/// and large deletions whose rows are deferred. Not thread-safe.
final class UnwrittenDeletions {
    private final long compactedRevision;
    private final TreeSet<Deletion> small = new TreeSet<>();
    private final List<Search> large = new ArrayList<>();

    /// How many of the pending revisions and of their large deletions have been added.
    private int addedRevisions;

    private int addedLarge;

    /// @param compactedRevision the deletions up to this revision are left out
    UnwrittenDeletions(List<LargeDeletion> deferred, long compactedRevision) {
        this.compactedRevision = compactedRevision;
        deferred.forEach(this::add);
    }

    private void add(LargeDeletion deletion) {
        if (deletion.revision() > compactedRevision) {
            large.add(new Search(deletion));
        }
    }

    /// Adds the revisions that a keyspace has completed since the last call. It must not have been
    /// published in between.
    void addPending(PendingKeyspace keyspace) {
        for (List<RevisionChanges> pending = keyspace.pending(); addedRevisions < pending.size(); addedRevisions++) {
            for (KeyChange change : pending.get(addedRevisions).withoutLargeDeletions()) {
                if (change.pair().modRevision() > compactedRevision && ChangeRows.endsLife(change)) {
                    small.add(of(change));
                }
                keyspace.budget().reportProgress();
            }
        }
        while (addedLarge < keyspace.largeDeletions().size()) {
            add(keyspace.largeDeletions().get(addedLarge++));
        }
    }

    /// Returns the first deletion at or after a position, or null if there is none.
    @Nullable
    Deletion from(Deletion position) {
        Deletion first = small.ceiling(position);
        for (Search search : large) {
            if (search.from(position) instanceof Deletion found && found.isBefore(first)) {
                first = found;
            }
        }
        return first;
    }

    private static Deletion of(KeyChange change) {
        return new Deletion(change.pair().key().array(), change.pair().modRevision(), change.previousRevision());
    }

    /// Searches a large deletion. The next position is usually at or just after the previous one.
    private static final class Search {
        private final LargeDeletion deletion;
        private int index;

        /// The deletions before and at `index`; null beyond either end.
        private @Nullable Deletion before;

        private @Nullable Deletion current;

        Search(LargeDeletion deletion) {
            this.deletion = deletion;
            this.current = at(0);
        }

        @Nullable
        Deletion from(Deletion position) {
            if (current != null && current.isBefore(position)) {
                before = current;
                current = at(++index);
            }
            if (current != null && current.isBefore(position) || before != null && !before.isBefore(position)) {
                index = 0;
                for (int end = deletion.count(); index < end; ) {
                    int middle = (index + end) >>> 1;
                    if (of(deletion.changes().apply(middle)).isBefore(position)) {
                        index = middle + 1;
                    } else {
                        end = middle;
                    }
                }
                before = at(index - 1);
                current = at(index);
            }
            return current;
        }

        private @Nullable Deletion at(int number) {
            return number < 0 || number >= deletion.count()
                    ? null
                    : of(deletion.changes().apply(number));
        }
    }
}
