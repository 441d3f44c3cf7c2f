package io.althing.store;

import io.althing.store.account.AccountEntry;
import io.althing.store.auth.AuthState;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.cluster.LogState;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.cluster.MembershipState;
import io.althing.store.cluster.Sites;
import io.althing.store.command.GrantedLease;
import io.althing.store.data.StoreSize;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.encoding.MetaRows;
import io.althing.store.index.StoreMaintenance;
import io.althing.store.keyspace.CompactedRevisions;
import io.althing.store.keyspace.KeyEntry;
import io.althing.store.keyspace.KeyspaceState;
import io.althing.store.keyspace.LeaseAttachment;
import io.althing.store.keyspace.LeaseEntry;
import io.althing.store.keyspace.PendingLeases;
import io.althing.store.module.ClusterTime;
import io.althing.store.tree.Tree;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// An immutable view of the whole store after some log entry. A reader takes one instance, and so
/// sees consistent data.
///
/// @param modules the keyspaces of the state machine modules, sorted by module number
record PublishedState(
        KeyspaceState clients,
        List<KeyspaceState> modules,
        Tree<LeaseEntry> leases,
        Tree<LeaseAttachment> attachments,
        Tree<AccountEntry> accounts,
        MembershipState membershipState,
        AuthState authState,
        SortedSet<MemberAlarm> memberAlarms,
        Sites sites,
        AppliedPosition applied,
        ClusterTime time,
        CompactedRevisions compacted) {
    /// The revision of an empty store, which is 1 as in etcd.
    static final long FIRST_REVISION = 1;

    /// Returns the index of the keys of clients.
    Tree<KeyEntry> keys() {
        return clients.keys();
    }

    /// Returns the compacted revision of the keys of clients.
    long compactedRevision() {
        return compacted.of(KeyspaceId.CLIENTS);
    }

    LogState logState() {
        return new LogState(
                applied.term(),
                applied.index(),
                applied.timeMillis(),
                applied.stateHash(),
                membershipState,
                memberAlarms,
                sites.own());
    }

    boolean isRenewable(long lease) {
        return sites.own().lostWrites().revision() == 0
                || !(leases.get(LeaseEntry.keyOf(lease)) instanceof LeaseEntry entry)
                || entry.grantIndex != PendingLeases.NOT_RENEWABLE;
    }

    StoreSize size(long clientBytes, long liveBytes, long fileBytes) {
        long ownBytes = MetaRows.State.BYTES + applied.configuration().length;
        return new StoreSize(keys().size(), liveBytes, clientBytes + ownBytes, fileBytes);
    }

    AccountEntry account(long account) {
        return AccountEntry.find(accounts, account);
    }

    @Nullable
    GrantedLease lease(long id) {
        var entry = leases.get(LeaseEntry.keyOf(id));
        return entry == null ? null : new GrantedLease(entry.id, Duration.ofMillis(entry.ttlMillis), entry.owner);
    }

    /// Returns all leases, sorted by id.
    List<GrantedLease> leaseList() {
        var cursor = leases.ascending(0);
        var all = new ArrayList<GrantedLease>();
        while (cursor.next()) {
            all.add(new GrantedLease(
                    cursor.entry().id, Duration.ofMillis(cursor.entry().ttlMillis), cursor.entry().owner));
        }
        return all;
    }

    StoreMaintenance.Progress progress() {
        return new StoreMaintenance.Progress(applied.revision(), applied.timeMillis(), compacted);
    }
}
