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
import io.althing.store.encoding.ChangeRecord;
import io.althing.store.encoding.ChangeRows;
import io.althing.store.encoding.DeferredRows;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.encoding.RollingHash;
import io.althing.store.engine.Engine;
import io.althing.store.tree.Tree;
import io.althing.store.watch.KeyChange;
import io.althing.store.watch.LargeDeletion;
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
    private static final int ATTACHED_KEY_STEPS = 20;

    /// Rows up to this size skip the check of a lease's byte limit, because the limit on the number
    /// of attached keys already bounds their total size.
    private static final int SMALL_ROW_BYTES = 1 << 10;

    private final int number;
    private final TreeMap<Bytes, Long> presetVersions = new TreeMap<>();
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
    private final CommandChanges current;

    /// The large deletions in the pending revisions.
    private final List<LargeDeletion> largeDeletions = new ArrayList<>();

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
        this.current = new CommandChanges(number != KeyspaceId.CLIENTS);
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
    public Tree<KeyEntry> frozenKeys() {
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
        long version = presetVersions.get(key) instanceof Long preset ? preset : versionAfter(old, at);
        var pair = new KeyValue(key, create, at, version, value, lease);
        long account = accounts.accountAfter(old == null ? 0 : old.account);
        index.put(old, new KeyEntry(pair, value.length(), KeyEntry.milestoneAfter(old, at), account));
        isPublished = false;
        current.put(pair, old, account);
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

    /// Sets the version that the puts of a key get, until [#forgetPresetVersions].
    public void presetVersion(Bytes key, long version) {
        presetVersions.put(key, version);
    }

    public void forgetPresetVersions() {
        presetVersions.clear();
    }

    /// Deletes keys that exist.
    ///
    /// @param entries their current entries, in key order
    public void deleteAll(List<KeyEntry> entries, long at) {
        if (entries.isEmpty()) {
            return;
        }
        remove(entries);
        entries.forEach(old -> current.delete(old, at));
    }

    /// Works like [#deleteAll] for all keys of a range of clients, but leaves it to [DeferredRows]
    /// to write the rows of the changes.
    public void deleteMany(KeyRange range, List<KeyEntry> entries, long at) {
        remove(entries);
        current.deleteMany(range, entries, at);
    }

    private void remove(List<KeyEntry> entries) {
        unchanged = null;
        index.removeAll(entries, budget::reportProgress);
        isPublished = false;
    }

    /// Returns the large deletions of the completed revisions that are not yet published.
    public List<LargeDeletion> largeDeletions() {
        return largeDeletions;
    }

    /// Returns the number of all unpublished large deletions, with those of the current command.
    public int largeDeletionCount() {
        return largeDeletions.size() + current.largeDeletions().size();
    }

    /// Returns the entries of a range in a list that later changes do not affect.
    public List<KeyEntry> entries(KeyRange range) {
        if (!range.isSingle()) {
            return IndexRanges.entries(frozenKeys(), range, budget);
        }
        return keys().get(range.from().array()) instanceof KeyEntry entry ? List.of(entry) : List.of();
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
            // Unlike the deletion of a range, this finds each key by itself, and writes its rows at once.
            budget.stepSinceLevel2(ATTACHED_KEY_STEPS);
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
    private KeyChange pendingChange(Bytes key, long modRevision) {
        KeyChange change = pendingPairs.find(changesOf(modRevision), modRevision, key);
        if (change == null) {
            throw new StoreInvariant.Violation(
                    "the pending version of key " + key + " at " + modRevision + " is known");
        }
        return change;
    }

    /// Returns the row that an unpublished put of a client's key will have, except for its
    /// position.
    public byte[] pendingRow(Bytes key, long modRevision) {
        KeyChange put = pendingChange(key, modRevision);
        long milestone = milestones.getOrDefault(put.pair(), 0L);
        return ChangeRecord.put(put, 0, milestone, Bytes.EMPTY, new ByteWriter(ChangeRecord.MAX_HEAD_BYTES));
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
                return found.withoutLargeDeletions();
            } else if (found.revision() < revision) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return current.withoutLargeDeletions();
    }

    /// Returns whether the current command has changed this keyspace.
    public boolean hasChanges() {
        return current.hasEffect();
    }

    /// Adds the changes of the current command to the engine batch as one revision. The revision
    /// may contain no change in this keyspace.
    public void endCommand(
            long revision, PendingAuthor author, Engine.Batch out, RollingHash hash, ByteWriter scratch) {
        if (!hasChanges()) {
            pending.add(new RevisionChanges(revision, List.of()));
            return;
        }
        var changes = new RevisionChanges(revision, current.finish());
        List<LargeDeletion> deferred = current.largeDeletions();
        pendingPairs.forget(revision);
        hash.addRevision(number, revision);
        KeyRange authored = author.authoredKeys(number);
        int authorPlace = authored == null ? -1 : current.placeOfSmallestKey(changes, authored);
        for (int place = 0; place < changes.keyChanges().size(); place++) {
            KeyChange keyChange = changes.peek(place);
            if (place == authorPlace) {
                write(keyChange, place, author.encode(), out, scratch);
            } else if (!current.isInLargeDeletion(place)) {
                write(keyChange, place, Bytes.EMPTY, out, scratch);
            }
            hash.add(keyChange);
            oldVersions.add(number, keyChange.previous());
            budget.reportProgress();
        }
        for (LargeDeletion deletion : deferred) {
            DeferredRows.writeNote(out, deletion);
            largeDeletions.add(deletion);
        }
        pending.add(changes);
        current.clear();
    }

    private void write(KeyChange keyChange, int place, Bytes author, Engine.Batch out, ByteWriter scratch) {
        long milestone = milestoneBefore(keyChange);
        ChangeRows.write(out, number, keyChange, place, milestone, author, scratch);
        if (number != KeyspaceId.CLIENTS) {
            versionReader.written(keyChange.pair());
        } else if (milestone != 0) {
            milestones.put(keyChange.pair(), milestone);
        }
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
        if (current.isUsed()) {
            return newSavepoint();
        }
        if (unchanged == null) {
            unchanged = newSavepoint();
        }
        return unchanged;
    }

    private Runnable newSavepoint() {
        Runnable ofIndex = index.savepoint();
        Runnable ofChanges = current.savepoint();
        return () -> {
            unchanged = null;
            ofIndex.run();
            ofChanges.run();
        };
    }

    /// Frees the memory for rolling back the current command, which has ended.
    public void forgetSavepoints() {
        if (current.isUsed()) {
            // These changes have cancelled each other.
            current.clear();
        }
        if (index.forgetSavepoints()) {
            unchanged = null;
        }
    }

    /// Returns the completed revisions that are not yet written to the engine. The changes of the
    /// current command are not included.
    public List<RevisionChanges> pending() {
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
        largeDeletions.clear();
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
