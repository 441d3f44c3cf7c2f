package io.althing.store.keyspace;

import io.althing.store.account.PendingAccounts;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.WorkBudget;
import io.althing.store.encoding.MetaRows;
import io.althing.store.encoding.RollingHash;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.tree.Tree;
import io.althing.store.tree.TreeEditor;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The mutable state of all leases and of the keys that are attached to them. Used on the apply
/// thread only.
///
/// Rows are written only when a command ends, so the command can be rolled back until then.
public final class PendingLeases {
    /// The `grantIndex` of a lease that may only run out.
    public static final long NOT_RENEWABLE = 0;

    /// The grant or the end of a lease.
    ///
    /// @param granted the new lease, or null if the lease has ended
    /// @param isByModule whether a state machine module granted or ended the lease
    private record Change(long id, @Nullable LeaseEntry granted, boolean isByModule) {}

    private final TreeEditor<LeaseEntry> leases;
    private final TreeEditor<LeaseAttachment> attachments;
    private final PendingAccounts accounts;
    private final WorkBudget budget;

    /// The changes of the current command.
    private List<Change> current = new ArrayList<>();

    private List<Long> changedByModules = new ArrayList<>();

    public PendingLeases(
            Tree<LeaseEntry> leases,
            TreeEditor<LeaseAttachment> attachments,
            PendingAccounts accounts,
            WorkBudget budget) {
        this.accounts = accounts;
        this.budget = budget;
        this.leases = new TreeEditor<>(leases);
        this.attachments = attachments;
    }

    public int count() {
        return leases.view().size();
    }

    public @Nullable LeaseEntry get(long id) {
        return leases.get(LeaseEntry.keyOf(id));
    }

    /// Returns the lowest unused lease id that is at least `from`, which must be positive. Uses a
    /// binary search, because trying one id after the other would take quadratic time for a command
    /// that grants many leases.
    public long firstFreeId(long from) {
        if (get(from) == null) {
            return from;
        }
        var all = leases.view();
        int before = all.rank(LeaseEntry.keyOf(from));
        // The lower and the upper bound for the number of consecutive ids in use, starting at `from`.
        int least = 1;
        int most = all.size() - before;
        while (least < most) {
            int count = (least + most + 1) >>> 1;
            if (all.rank(LeaseEntry.keyOf(from + count)) - before == count) {
                least = count;
            } else {
                most = count - 1;
            }
        }
        return from + least;
    }

    /// Grants a lease that a client has requested.
    public void grant(long id, long ttlMillis, long index, String owner) {
        grant(new LeaseEntry(id, ttlMillis, index, false, owner), false);
    }

    /// Grants a lease in the course of a request to a state machine module.
    public void grantByModule(LeaseEntry lease) {
        grant(lease, true);
    }

    private void grant(LeaseEntry lease, boolean isByModule) {
        budget.put();
        leases.put(lease);
        accounts.countLease(lease.owner, 1);
        current.add(new Change(lease.id, lease, isByModule));
    }

    /// Lets all leases count as granted at an index of this cluster's log, after a promotion.
    ///
    /// @param areRenewable false if writes may have been lost. The leases of clients then run out,
    ///     because a client may have released a lock that this state still shows as held, and would
    ///     keep it forever by renewing its session
    public void restart(long index, boolean areRenewable) {
        for (var all = leases.current().ascending(0); all.next(); ) {
            LeaseEntry old = all.entry();
            boolean isKept = old.isOfModule || (areRenewable && old.grantIndex != NOT_RENEWABLE);
            var lease =
                    new LeaseEntry(old.id, old.ttlMillis, isKept ? index : NOT_RENEWABLE, old.isOfModule, old.owner);
            leases.put(lease);
            current.add(new Change(lease.id, lease, false));
        }
    }

    /// Removes a lease. The caller must delete the keys that are attached to it.
    public void remove(long id, boolean isByModule) {
        accounts.countLease(get(id) instanceof LeaseEntry lease ? lease.owner : "", -1);
        leases.remove(LeaseEntry.keyOf(id));
        current.add(new Change(id, null, isByModule));
    }

    public List<Bytes> keysOf(long lease, int keyspace) {
        var keys = LeaseAttachment.keysOf(attachments.view(), lease, keyspace);
        budget.step(1L + keys.size());
        return keys;
    }

    /// Returns whether no further key may be attached to a lease.
    boolean isFull(long lease) {
        var all = attachments.view();
        return all.size() >= WorkBudget.LEASE_KEYS_MAX
                && LeaseAttachment.count(all, lease) >= WorkBudget.LEASE_KEYS_MAX;
    }

    public boolean hasChanges() {
        return !current.isEmpty();
    }

    /// Adds the lease changes of the current command to the engine batch and to the state hash.
    public void endCommand(Engine.Batch out, RollingHash hash, ByteWriter scratch) {
        for (Change change : current) {
            var granted = change.granted;
            if (granted == null) {
                out.delete(Column.META, MetaRows.leaseKey(change.id));
                hash.add(~change.id);
            } else {
                var row = new MetaRows.LeaseRow(
                        granted.id, granted.ttlMillis, granted.grantIndex, granted.isOfModule, granted.owner);
                out.put(Column.META, MetaRows.leaseKey(change.id), row.encode(scratch));
                hash.addLease(change.id, granted.ttlMillis, granted.owner);
            }
            if (change.isByModule) {
                changedByModules.add(change.id);
            }
        }
        current = new ArrayList<>(2);
    }

    /// Creates a savepoint. Running the returned action rolls back all lease changes that the
    /// current command makes after this call.
    public Runnable savepoint() {
        Runnable ofLeases = leases.savepoint();
        Runnable ofAttachments = attachments.savepoint();
        var saved = current;
        int savedCount = current.size();
        return () -> {
            ofLeases.run();
            ofAttachments.run();
            current = new ArrayList<>(saved.subList(0, savedCount));
        };
    }

    /// Frees the memory for rolling back the current command.
    public void forgetSavepoints() {
        leases.forgetSavepoints();
        attachments.forgetSavepoints();
    }

    public Tree<LeaseEntry> publishLeases() {
        return leases.current();
    }

    public Tree<LeaseAttachment> publishAttachments() {
        return attachments.current();
    }

    /// Returns the ids of the leases that modules have granted or ended since the last call.
    public List<Long> takeChangedByModules() {
        if (changedByModules.isEmpty()) {
            return List.of();
        }
        var taken = changedByModules;
        changedByModules = new ArrayList<>();
        return taken;
    }

    /// Returns whether the lease exists and was not granted by a module for itself. See
    /// [io.althing.store.module.KeyspaceView#hasClientLease].
    public boolean hasClientLease(long id) {
        var lease = get(id);
        return lease != null && !lease.isOfModule;
    }
}
