package io.althing.store;

import io.althing.store.account.AccountEntry;
import io.althing.store.account.PendingAccounts;
import io.althing.store.auth.AuthState;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.cluster.MembershipState;
import io.althing.store.keyspace.KeyEntry;
import io.althing.store.keyspace.KeyspaceState;
import io.althing.store.keyspace.LeaseAttachment;
import io.althing.store.keyspace.LeaseEntry;
import io.althing.store.tree.Tree;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;

/// One published state of the store. Immutable; readers take it as a whole.
///
/// @param modules the keyspaces of state machine modules, by number
record PublishedState(
        KeyspaceState clients,
        List<KeyspaceState> modules,
        Tree<LeaseEntry> leases,
        Tree<LeaseAttachment> attachments,
        Tree<AccountEntry> accounts,
        MembershipState membershipState,
        AuthState authState,
        SortedSet<MemberAlarm> memberAlarms,
        Store.Applied applied,
        long compactedRevision) {
    static final long NEVER_COMPACTED = -1;

    /// etcd counts an empty store as revision 1.
    static final long FIRST_REVISION = 1;

    /// Clients' keys.
    Tree<KeyEntry> keys() {
        return clients.keys();
    }

    /// The bytes of current keys and values in all keyspaces.
    long liveBytes() {
        long sum = clients.liveBytes();
        for (KeyspaceState module : modules) {
            sum += module.liveBytes();
        }
        return sum;
    }

    /// An estimate of the heap that all keyspaces and leases need.
    long memoryBytes() {
        long sum = clients.memoryBytes() + PendingAccounts.LEASE_BYTES * leases.size();
        for (KeyspaceState module : modules) {
            sum += module.memoryBytes();
        }
        return sum;
    }

    AccountEntry account(long account) {
        return AccountEntry.find(accounts, account);
    }

    /// By id.
    List<Store.Lease> leaseList() {
        var cursor = leases.ascending(0);
        var all = new ArrayList<Store.Lease>();
        while (cursor.next()) {
            all.add(new Store.Lease(
                    cursor.entry().id, Duration.ofMillis(cursor.entry().ttlMillis), cursor.entry().owner));
        }
        return all;
    }
}
