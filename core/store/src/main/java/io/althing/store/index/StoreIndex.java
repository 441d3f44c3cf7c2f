package io.althing.store.index;

import io.althing.store.account.OldVersions;
import io.althing.store.account.PendingAccounts;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.data.StoreInvariant;
import io.althing.store.data.WorkBudget;
import io.althing.store.encoding.ChangeKey;
import io.althing.store.encoding.ChangeRecord;
import io.althing.store.encoding.DeferredRows;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.engine.ReportingEngine;
import io.althing.store.index.IndexCheckpoint.KeyspaceRoot;
import io.althing.store.keyspace.IndexRanges;
import io.althing.store.keyspace.KeyEntry;
import io.althing.store.keyspace.KeyspaceIndex;
import io.althing.store.keyspace.LeaseAttachment;
import io.althing.store.tree.Pager;
import io.althing.store.tree.Tree;
import io.althing.store.tree.TreeDifference;
import io.althing.store.tree.TreeEditor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/// The current trees of all keyspaces, and their checkpoints. Used on the apply thread only, except
/// where a method says otherwise.
public final class StoreIndex {
    /// An idle member takes a checkpoint earlier: the usual number of changes is divided by this.
    private static final int IDLE_DIVISOR = 10;

    private final Engine engine;
    private final StoreOptions options;
    private final Pager pager;
    private final UnusedPages unusedPages;
    private final PendingAccounts accounts = new PendingAccounts();
    private final OldVersions oldVersions;
    private final DeferredRows deferredRows;
    private final TreeEditor<LeaseAttachment> attachments;

    /// The keyspaces, sorted by number.
    private final TreeMap<Integer, KeyspaceIndex> keyspaces = new TreeMap<>();

    private IndexCheckpoint checkpoint;
    private List<Tree<?>> checkpointTrees;

    /// Opens the index at its last checkpoint, without reading a page. Call [#catchUp] next.
    public StoreIndex(ReportingEngine engine, StoreOptions options) {
        this.engine = engine;
        this.options = options;
        this.oldVersions = new OldVersions(engine);
        this.deferredRows = new DeferredRows(engine, Math.ceilDiv(options.largeDeletionKeys(), 8));
        engine.announceScansTo(deferredRows::beforeScan);
        this.checkpoint = IndexCheckpoint.load(engine);
        this.pager =
                new Pager(new IndexPages(engine), checkpoint.nextPageId(), options.pageCacheBytes(), options.fanOut());
        this.unusedPages = new UnusedPages(engine, options.pageRetentionMillis());
        this.attachments = new TreeEditor<>(
                Tree.open(pager, LeaseAttachment::decode, checkpoint.attachments()), options.checkpointBytes());
        checkpoint.keyspaces().forEach((number, root) -> keyspaces.put(number, open(number, root)));
        checkpoint.keyBytes().forEach(accounts::charge);
        checkpoint.parts().forEach(accounts::chargePart);
        this.checkpointTrees = currentTrees();
    }

    private KeyspaceIndex open(int number, KeyspaceRoot root) {
        var keys = new TreeEditor<>(Tree.open(pager, KeyEntry::decode, root.keys()), options.checkpointBytes());
        return new KeyspaceIndex(number, keys, root.liveBytes(), attachments, accounts);
    }

    /// Applies the changes that the engine has after the last checkpoint.
    ///
    /// @param revision the revision of the state in the engine
    public void catchUp(long revision) {
        for (int number = KeyspaceId.CLIENTS; number <= KeyspaceId.MAX; number++) {
            catchUp(number, revision);
        }
    }

    private void catchUp(int number, long revision) {
        byte[] from = ChangeKey.from(number, checkpoint.revision() + 1);
        var notes = new ArrayDeque<>(number == KeyspaceId.CLIENTS ? deferredRows.readNotes() : List.of());
        try (var cursor = engine.scan(Column.CHANGES, from, ChangeKey.end(number))) {
            while (cursor.next()) {
                byte[] row = cursor.key();
                long at = ChangeKey.revision(row);
                StoreInvariant.check(at <= revision, "no version is newer than the state");
                repeatDeletions(notes, at);
                var change = ChangeRecord.decodeHead(cursor.valueHead(ChangeRecord.MAX_HEAD_BYTES));
                var bare = change.withoutValue(Bytes.wrap(ChangeKey.userKey(row)), at);
                keyspace(number).replay(bare, change.isDelete(), change.valueBytes(), change.account());
            }
            repeatDeletions(notes, revision);
        } catch (MissingPageException e) {
            throw e.asDamage();
        }
    }

    /// Repeats the large deletions up to a revision whose rows are incomplete. No other change of
    /// such a revision is in the deleted range.
    private void repeatDeletions(Queue<DeferredRows.Note> notes, long upToRevision) {
        while (!notes.isEmpty() && notes.element().revision() <= upToRevision) {
            DeferredRows.Note note = notes.remove();
            KeyspaceIndex clients = keyspace(KeyspaceId.CLIENTS);
            var entries = IndexRanges.entries(clients.state().keys(), note.range(), WorkBudget.NONE);
            StoreInvariant.check(!entries.isEmpty(), "the index has the keys of an unfinished deletion");
            clients.removeAll(entries, () -> {});
            deferredRows.add(KeyEntry.deletionOf(entries, note));
        }
    }

    /// Thread-safe.
    public DeferredRows deferredRows() {
        return deferredRows;
    }

    public StoreOptions options() {
        return options;
    }

    /// Returns the index of a keyspace, which is empty if the keyspace is new.
    public KeyspaceIndex keyspace(int number) {
        return keyspaces.computeIfAbsent(number, _ -> open(number, KeyspaceRoot.EMPTY));
    }

    /// Returns the numbers of the keyspaces that had data when the index was opened, or that were
    /// requested since.
    public SortedSet<Integer> keyspaceNumbers() {
        return new TreeSet<>(keyspaces.keySet());
    }

    public TreeEditor<LeaseAttachment> attachments() {
        return attachments;
    }

    public PendingAccounts accounts() {
        return accounts;
    }

    public OldVersions oldVersions() {
        return oldVersions;
    }

    /// Returns the revision of the last checkpoint, or 0 if there is none.
    public long checkpointRevision() {
        return checkpoint.revision();
    }

    /// Returns whether so much has changed that a start would be slow, or that the changed pages
    /// exceed their share of the heap.
    public boolean isCheckpointDue(boolean isIdle) {
        long changes = 0;
        long dirtyBytes = attachments.dirtyBytes();
        for (KeyspaceIndex keyspace : keyspaces.values()) {
            changes += keyspace.changesSinceCheckpoint();
            dirtyBytes += keyspace.dirtyBytes();
        }
        return changes >= Math.ceilDiv(options.checkpointChanges(), isIdle ? IDLE_DIVISOR : 1)
                || dirtyBytes > options.checkpointBytes()
                || hasWrittenEarly();
    }

    /// Returns whether a tree had to write pages before their checkpoint.
    public boolean hasWrittenEarly() {
        return pager.nextPageId() > checkpoint.nextPageId();
    }

    /// Writes a checkpoint of the current trees. The engine must have all their changes.
    ///
    /// @param revision the revision that the trees show
    /// @param nowMillis the cluster time of that state
    public void checkpoint(long revision, long nowMillis, int featureLevel) {
        while (deferredRows.step()) {
            // A start could not find the keys of an unfinished deletion in the new checkpoint.
        }
        var roots = new TreeMap<Integer, KeyspaceRoot>();
        keyspaces.forEach((number, keyspace) -> {
            Tree.Root root = keyspace.write();
            if (root.size() > 0) {
                roots.put(number, new KeyspaceRoot(root, keyspace.liveBytes()));
            }
        });
        Tree.Root attached = attachments.write();
        List<Tree<?>> trees = currentTrees();
        long[] unused;
        try {
            unused = TreeDifference.unusedPages(pager, checkpointTrees, trees, checkpoint.nextPageId());
        } catch (MissingPageException e) {
            throw e.asDamage();
        }
        var parts = new TreeMap<Bytes, Long>();
        var keyBytes = accounts.keyBytes(featureLevel < FeatureLevel.SECOND ? (_, _) -> {} : parts::put);
        checkpoint = new IndexCheckpoint(revision, pager.nextPageId(), roots, attached, keyBytes, parts);
        checkpointTrees = trees;
        Engine.Batch batch = engine.newBatch();
        int lists = unusedPages.add(batch, unused, nowMillis);
        checkpoint.writeTo(batch);
        engine.write(batch);
        // Each checkpoint deletes more than it adds, so the unused pages cannot pile up under load.
        unusedPages.delete(lists + 1, nowMillis);
    }

    private List<Tree<?>> currentTrees() {
        var trees = new ArrayList<Tree<?>>();
        keyspaces.values().forEach(keyspace -> trees.add(keyspace.state().keys()));
        trees.add(attachments.current());
        return trees;
    }

    /// Returns whether replaced pages may be deleted at this cluster time.
    public boolean hasPagesToDelete(long nowMillis) {
        return unusedPages.isDue(nowMillis);
    }

    /// Deletes a bounded number of replaced pages.
    public void deleteSomePages(long nowMillis) {
        unusedPages.delete(1, nowMillis);
    }

    /// Runs a read, and meanwhile deletes no page of a state that is current during the call.
    /// Thread-safe.
    public <T> T whilePagesAreKept(Supplier<T> read) {
        return unusedPages.whileKept(read);
    }

    /// Thread-safe.
    ///
    /// @param valueBytes the heap that cached values take
    public CacheUsage cacheUsage(long valueBytes) {
        return new CacheUsage(options.cacheBytes(), pager.cachedBytes() + valueBytes, pager.pageReads());
    }

    /// Evicts all written pages, and frees the memory of the engine. Thread-safe.
    public void releaseMemory() {
        pager.emptyCache();
        engine.releaseMemory();
    }

    /// Reads all pages, and checks that the trees are consistent and that no page is leaked. This
    /// needs memory for each page, so it is meant for tests.
    ///
    /// @throws IllegalStateException naming the first thing that is wrong
    public void verify() {
        currentTrees().forEach(tree -> tree.verify(_ -> {}));
        var expected = new TreeSet<Long>();
        checkpointTrees.forEach(tree -> tree.verify(expected::add));
        unusedPages.forEach(pageId -> StoreInvariant.check(expected.add(pageId), "an unused page is in no tree"));
        var stored = new TreeSet<Long>();
        try (var cursor = engine.scan(Column.INDEX, IndexPages.rowKey(0), IndexPages.rowKey(checkpoint.nextPageId()))) {
            while (cursor.next()) {
                stored.add(IndexPages.pageId(cursor.key()));
            }
        }
        StoreInvariant.check(stored.equals(expected), "each stored page is in a tree, or waits for its deletion");
    }
}
