package io.althing.store.keyspace;

import io.althing.store.account.OldVersions;
import io.althing.store.account.PendingAccounts;
import io.althing.store.command.MemoryBudget;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.data.StoreInvariant;
import io.althing.store.data.WorkBudget;
import io.althing.store.encoding.ChangeRows;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.encoding.RollingHash;
import io.althing.store.engine.Engine;
import io.althing.store.tree.Tree;
import io.althing.store.watch.KeyChange;
import io.althing.store.watch.RevisionChanges;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The mutable state of one keyspace: its last published state plus all later changes. Used on the
/// apply thread only.
///
/// `current` collects the changes of one command, which become one revision when the command ends.
/// `pending` collects the revisions until they are published.
public final class PendingKeyspace {
    /// Rows up to this size skip the check of a lease's byte limit, because the limit on the number
    /// of attached keys already bounds their total size.
    private static final int SMALL_ROW_BYTES = 1 << 10;

    private static final int SEARCHED_CHANGES_MAX = 16;

    private final int number;
    private final VersionReader versionReader;
    private final PendingLeases leases;
    private final PendingAccounts accounts;
    private final OldVersions oldVersions;
    private final PendingPairs pendingPairs = new PendingPairs();
    private final WorkBudget budget;
    private final KeyspaceIndex index;

    private KeyspaceState published;
    private long publishedRevision;
    private boolean isPublished = true;
    private List<RevisionChanges> pending = new ArrayList<>();
    private List<KeyChange> current = new ArrayList<>();
    private boolean hasRepeats;
    private boolean hasDeletes;

    /// Whether the current command has changed a key that existed before it.
    private boolean hasChangedOldKey;

    /// Until then, the number of keys that the command has created and not deleted again.
    private int newKeys;

    /// For the unpublished versions of clients' keys that are milestones, the milestone before.
    private final TreeMap<KeyValue, Long> milestones =
            new TreeMap<>(Comparator.comparingLong(KeyValue::modRevision).thenComparing(KeyValue::key));

    /// A savepoint that is reused until this keyspace next changes, or null. Reuse pays off because
    /// most commands do not touch most keyspaces.
    private @Nullable Runnable unchanged;

    /// Continues from the current state of an index.
    ///
    /// @param revision the revision that the index shows
    public PendingKeyspace(
            KeyspaceIndex index,
            VersionReader versionReader,
            PendingLeases leases,
            PendingAccounts accounts,
            OldVersions oldVersions,
            WorkBudget budget,
            long revision) {
        this.index = index;
        this.published = index.state();
        this.number = published.number();
        this.versionReader = versionReader;
        this.leases = leases;
        this.accounts = accounts;
        this.oldVersions = oldVersions;
        this.budget = budget;
        this.publishedRevision = revision;
    }

    public int number() {
        return number;
    }

    /// Returns the current keys, which must not be used after the next change.
    public Tree<KeyEntry> keys() {
        return index.keys();
    }

    /// Returns the current keys in a version that later changes do not affect.
    Tree<KeyEntry> frozenKeys() {
        return index.state().keys();
    }

    public @Nullable KeyEntry entry(Bytes key) {
        budget.lookUp(key.length());
        return index.keys().get(key.array());
    }

    public WorkBudget budget() {
        return budget;
    }

    /// Returns the total size in bytes of the current keys and values.
    public long liveBytes() {
        return index.liveBytes();
    }

    /// Writes the value of a key.
    ///
    /// @param at the revision that the current command creates
    public void put(Bytes key, Bytes value, long lease, long at) {
        budget.put();
        unchanged = null;
        KeyEntry old = index.keys().get(key.array());
        if (lease != 0 && budget.isEnforced()) {
            checkLeaseSize(lease, old, (long) key.length() + value.length());
        }
        long create = old == null ? at : old.createRevision;
        var pair = new KeyValue(key, create, at, versionAfter(old, at), value, lease);
        long account = accounts.accountAfter(old == null ? 0 : old.account);
        index.put(old, new KeyEntry(pair, value.length(), KeyEntry.milestoneAfter(old, at), account));
        isPublished = false;
        hasRepeats |= old == null ? hasDeletes && mayHaveChanged(key) : old.modRevision == at;
        hasChangedOldKey |= old != null && old.modRevision < at;
        newKeys += old == null ? 1 : 0;
        current.add(new KeyChange(false, pair, KeyEntry.superseded(old), account));
    }

    /// Returns whether the current command may have changed a key. Most commands have few changes,
    /// and searching them costs less than removing repeats that do not exist.
    private boolean mayHaveChanged(Bytes key) {
        if (current.size() > SEARCHED_CHANGES_MAX) {
            return true;
        }
        for (KeyChange keyChange : current) {
            if (keyChange.pair().key().equals(key)) {
                return true;
            }
        }
        return false;
    }

    /// Refuses a put that would attach too many keys or bytes to a lease. Ending a lease happens in
    /// one revision and cannot be refused, so its work must be limited in advance. The bytes of
    /// clients' keys are not limited, because ending a lease does not read their values.
    private void checkLeaseSize(long lease, @Nullable KeyEntry old, long rowBytes) {
        boolean isAttached = old != null && old.lease == lease;
        long addedBytes = rowBytes - (old != null && isAttached ? old.sizeBytes() : 0);
        boolean mayBeTooLarge = number != KeyspaceId.CLIENTS
                && rowBytes > SMALL_ROW_BYTES
                && addedBytes > 0
                && liveBytes() + rowBytes > WorkBudget.LEASE_BYTES_MAX;
        if ((!isAttached && leases.isFull(lease))
                || (mayBeTooLarge && attachedBytes(lease) + addedBytes > WorkBudget.LEASE_BYTES_MAX)) {
            throw budget.exceeded(WorkBudget.Excess.LEASE);
        }
    }

    private long attachedBytes(long lease) {
        return leases.keysOf(lease, number).stream()
                .mapToLong(key -> Objects.requireNonNull(entry(key)).sizeBytes())
                .sum();
    }

    /// Returns the version number of a key after a put. As in etcd, every put of a client's key
    /// counts, even within one transaction. The version of a module's key grows only once per
    /// revision.
    private long versionAfter(@Nullable KeyEntry old, long at) {
        if (old == null) {
            return 1;
        }
        return number != KeyspaceId.CLIENTS && old.modRevision == at ? old.version : old.version + 1;
    }

    /// Deletes keys that exist.
    ///
    /// @param entries their current entries, in key order
    public void deleteAll(List<KeyEntry> entries, long at) {
        if (entries.isEmpty()) {
            return;
        }
        unchanged = null;
        index.removeAll(entries, budget::reportProgress);
        isPublished = false;
        hasDeletes = true;
        newKeys -= entries.size();
        for (KeyEntry old : entries) {
            hasRepeats |= old.modRevision == at;
            hasChangedOldKey |= old.modRevision < at;
            current.add(KeyChange.delete(Bytes.wrap(old.key()), at, KeyEntry.superseded(old)));
        }
    }

    /// Returns at most `limit` pairs of a range, in key order.
    public List<KeyValue> range(KeyRange range, int limit) {
        return IndexRanges.pairs(keys(), range, limit, budget, this::pair);
    }

    public List<KeyValue> rangeWithoutValues(KeyRange range, int limit) {
        return IndexRanges.pairs(keys(), range, limit, budget, KeyEntry::withoutValue);
    }

    public int count(KeyRange range) {
        budget.lookUp(range.from().length());
        return IndexRanges.count(keys(), range);
    }

    /// Deletes the keys that are attached to a lease.
    public void deleteAttached(long lease, long at) {
        var entries = new ArrayList<KeyEntry>();
        for (Bytes key : leases.keysOf(lease, number)) {
            var entry = entry(key);
            if (entry == null) {
                throw new StoreInvariant.Violation("key " + key + " attached to lease " + lease + " exists");
            }
            budget.delete(1);
            entries.add(entry);
        }
        deleteAll(entries, at);
    }

    /// Reads a current pair with its value, published or not.
    public KeyValue pair(KeyEntry entry) {
        budget.load(entry.valueBytes, true);
        return entry.valueBytes == 0 ? entry.withoutValue() : pair(Bytes.wrap(entry.key()), entry.modRevision);
    }

    /// Reads a version that must exist and must not be a deletion. The caller is responsible for
    /// charging the work budget.
    public KeyValue pair(Bytes key, long modRevision) {
        if (modRevision > publishedRevision) {
            return pendingChange(key, modRevision).pair();
        }
        var pair = versionReader.pair(key, modRevision);
        if (pair == null) {
            throw new StoreInvariant.Violation(
                    "the version of key " + key + " at " + modRevision + " is in the engine");
        }
        return pair;
    }

    /// Loads the values of current pairs, which is faster than reading them one by one. The caller
    /// is responsible for charging the work budget.
    public List<KeyValue> withValues(List<KeyValue> bare) {
        List<KeyValue> stored = bare.stream()
                .filter(each -> each.modRevision() <= publishedRevision)
                .toList();
        MemoryBudget progress = _ -> budget.reportProgress();
        List<KeyValue> loaded = stored.isEmpty() ? stored : versionReader.withValues(stored, progress);
        if (loaded == null) {
            throw new StoreInvariant.Violation("the current versions of keys are in the engine");
        }
        var next = loaded.iterator();
        return bare.stream()
                .map(each ->
                        each.modRevision() <= publishedRevision ? next.next() : pair(each.key(), each.modRevision()))
                .toList();
    }

    /// Returns the put of a key in a revision that is not published.
    KeyChange pendingChange(Bytes key, long modRevision) {
        KeyChange change = pendingPairs.find(changesOf(modRevision), modRevision, key);
        if (change == null) {
            throw new StoreInvariant.Violation(
                    "the pending version of key " + key + " at " + modRevision + " is known");
        }
        return change;
    }

    /// Returns the milestone that the row of an unpublished put of a client's key has.
    long pendingMilestone(KeyChange put) {
        return milestones.getOrDefault(put.pair(), 0L);
    }

    /// Returns the changes of an unpublished revision. This needs a search, because for a module
    /// `pending` holds only the revisions that changed its keyspace.
    private List<KeyChange> changesOf(long revision) {
        int low = 0;
        int high = (int) Math.min(pending.size(), revision - publishedRevision) - 1;
        // Begin at the end, where the revision is if all revisions have changed this keyspace.
        for (int middle = high; low <= high; middle = (low + high) >>> 1) {
            RevisionChanges found = pending.get(middle);
            if (found.revision() == revision) {
                return found.keyChanges();
            } else if (found.revision() < revision) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return current;
    }

    /// Returns whether the current command has changed this keyspace.
    public boolean hasChanges() {
        // A key that a module creates and deletes in one command leaves no trace.
        return number == KeyspaceId.CLIENTS ? !current.isEmpty() : hasChangedOldKey || newKeys > 0;
    }

    /// Adds the changes of the current command to the engine batch as one revision. The revision
    /// may contain no change in this keyspace.
    public void endCommand(long revision, Engine.Batch out, RollingHash hash, ByteWriter scratch) {
        if (!hasChanges()) {
            pending.add(new RevisionChanges(revision, List.of()));
            return;
        }
        if (number != KeyspaceId.CLIENTS) {
            current.sort(ChangeDeduplicator.BY_KEY);
        }
        var keyChanges = hasRepeats ? ChangeDeduplicator.lastOfEachKey(current) : current;
        if (hasRepeats && number != KeyspaceId.CLIENTS) {
            keyChanges.removeIf(keyChange -> keyChange.isDelete() && keyChange.previousRevision() == 0);
        }
        pendingPairs.forget(revision);
        hash.addRevision(number, revision);
        int place = 0;
        for (KeyChange keyChange : keyChanges) {
            long milestone = milestoneBefore(keyChange);
            ChangeRows.write(out, number, keyChange, place++, milestone, scratch);
            budget.reportProgress();
            hash.add(keyChange);
            oldVersions.add(number, keyChange.previous());
            if (number != KeyspaceId.CLIENTS) {
                versionReader.written(keyChange.pair());
            } else if (milestone != 0) {
                milestones.put(keyChange.pair(), milestone);
            }
        }
        pending.add(new RevisionChanges(revision, keyChanges));
        clearCurrent();
    }

    private void clearCurrent() {
        current = new ArrayList<>(2);
        hasRepeats = false;
        hasDeletes = false;
        hasChangedOldKey = false;
        newKeys = 0;
    }

    private long milestoneBefore(KeyChange keyChange) {
        var pair = keyChange.pair();
        KeyEntry entry = !keyChange.isDelete() && KeyEntry.isMilestone(pair.version())
                ? index.keys().get(pair.key().array())
                : null;
        return entry == null ? 0 : entry.milestone;
    }

    /// Creates a savepoint. Running the returned action rolls back all changes that the current
    /// command makes in this keyspace after this call.
    public Runnable savepoint() {
        if (!current.isEmpty()) {
            return newSavepoint();
        }
        if (unchanged == null) {
            unchanged = newSavepoint();
        }
        return unchanged;
    }

    private Runnable newSavepoint() {
        Runnable ofIndex = index.savepoint();
        // Within a command the list only grows or is replaced, so it needs no copy.
        var savedChanges = current;
        int savedCount = current.size();
        boolean hadRepeats = hasRepeats;
        boolean hadDeletes = hasDeletes;
        boolean hadChangedOldKey = hasChangedOldKey;
        int savedNewKeys = newKeys;
        return () -> {
            unchanged = null;
            ofIndex.run();
            current = new ArrayList<>(savedChanges.subList(0, savedCount));
            hasRepeats = hadRepeats;
            hasDeletes = hadDeletes;
            hasChangedOldKey = hadChangedOldKey;
            newKeys = savedNewKeys;
        };
    }

    /// Frees the memory for rolling back the current command, which has ended.
    public void forgetSavepoints() {
        if (!current.isEmpty()) {
            // These changes have cancelled each other.
            clearCurrent();
        }
        if (index.forgetSavepoints()) {
            unchanged = null;
        }
    }

    /// Returns the completed revisions that are not yet written to the engine. The changes of the
    /// current command are not included.
    List<RevisionChanges> pending() {
        return pending;
    }

    public long publishedRevision() {
        return publishedRevision;
    }

    /// Returns the immutable state of this keyspace. Call it after all changes up to `revision`
    /// have been written to the engine.
    public KeyspaceState publish(long revision) {
        pendingPairs.clear();
        milestones.clear();
        publishedRevision = revision;
        if (!isPublished) {
            published = index.state();
            isPublished = true;
        }
        return published;
    }

    /// Returns the changes of the newly published revisions for the watchers, and forgets them.
    public List<RevisionChanges> takePending() {
        if (pending.isEmpty()) {
            return List.of();
        }
        var taken = pending;
        pending = new ArrayList<>();
        return taken;
    }
}
