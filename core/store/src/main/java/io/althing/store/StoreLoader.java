package io.althing.store;

import io.althing.store.account.PendingAccounts;
import io.althing.store.auth.DerivedRoles;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.encoding.AuthRows;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.encoding.MembershipRows;
import io.althing.store.encoding.MetaRows;
import io.althing.store.encoding.SiteRows;
import io.althing.store.encoding.TimeRows;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.index.StoreIndex;
import io.althing.store.keyspace.CompactedRevisions;
import io.althing.store.keyspace.LeaseEntry;
import io.althing.store.module.StateMachineModules;
import io.althing.store.tree.Tree;
import io.althing.store.tree.TreeEditor;
import java.util.SortedSet;
import java.util.TreeSet;

/// Loads the published state from an engine when the store is opened. It reads the leases, users
/// and members, and the changes after the last checkpoint of the index, but no other keys.
public final class StoreLoader {
    private final Engine engine;

    private StoreLoader(Engine engine) {
        this.engine = engine;
    }

    /// Returns the feature level of the store in this engine, and reads nothing else.
    public static int featureLevel(Engine engine) {
        return MembershipRows.loadFeatureLevel(engine);
    }

    /// Returns the index of the last entry that the store in this engine has applied, without
    /// loading the store.
    public static long appliedIndex(Engine engine) {
        return loadPosition(engine).index();
    }

    /// Reads the position of the state in the engine. Call it first, because it checks the format.
    static MetaRows.State loadPosition(Engine engine) {
        byte[] stateRow = engine.get(Column.META, MetaRows.stateKey());
        return stateRow == null
                ? new MetaRows.State(0, 0, PublishedState.FIRST_REVISION, CompactedRevisions.NEVER, 0, 0)
                : MetaRows.State.decode(stateRow);
    }

    /// Brings a newly opened index up to date, and loads the state that the engine holds.
    ///
    /// @throws IllegalArgumentException if the engine has data of a module that is not installed
    static PublishedState load(
            Engine engine, MetaRows.State state, StoreIndex index, StateMachineModules modules, DerivedRoles roles) {
        index.catchUp(state.revision());
        for (int number : index.keyspaceNumbers()) {
            if (number != KeyspaceId.CLIENTS && !modules.numbers().contains(number)) {
                throw new IllegalArgumentException("the store has data of state machine module " + number
                        + ", which this program does not have: add the module to the class path");
            }
        }
        return new StoreLoader(engine).load(state, index, modules, roles);
    }

    private PublishedState load(
            MetaRows.State state, StoreIndex index, StateMachineModules modules, DerivedRoles roles) {
        byte[] configuration = engine.get(Column.META, MetaRows.configurationKey());
        return new PublishedState(
                index.keyspace(KeyspaceId.CLIENTS).state(),
                modules.all().stream()
                        .map(module -> index.keyspace(module.number()).state())
                        .toList(),
                loadLeases(index.accounts()),
                index.attachments().current(),
                index.accounts().publish(),
                MembershipRows.load(engine),
                AuthRows.load(engine).using(roles),
                loadAlarms(),
                SiteRows.load(engine),
                new AppliedPosition(
                        state.term(),
                        state.index(),
                        state.revision(),
                        state.stateHash(),
                        state.timeMillis(),
                        configuration == null ? new byte[0] : configuration),
                TimeRows.load(engine, state.timeMillis()),
                CompactedRevisions.load(engine, state.compactedRevision()));
    }

    private Tree<LeaseEntry> loadLeases(PendingAccounts accounts) {
        var leases = new TreeEditor<>(Tree.inHeap(LeaseEntry::decode));
        try (var cursor = engine.scan(Column.META, MetaRows.leasesFrom(), MetaRows.leasesTo())) {
            while (cursor.next()) {
                var row = MetaRows.LeaseRow.decode(cursor.key(), cursor.value());
                accounts.countLease(row.owner(), 1);
                leases.put(new LeaseEntry(row.id(), row.ttlMillis(), row.grantIndex(), row.isOfModule(), row.owner()));
            }
        }
        return leases.current();
    }

    private SortedSet<MemberAlarm> loadAlarms() {
        var memberAlarms = new TreeSet<MemberAlarm>();
        try (var cursor = engine.scan(Column.META, MetaRows.alarmsFrom(), MetaRows.alarmsTo())) {
            while (cursor.next()) {
                memberAlarms.add(MetaRows.decodeAlarm(cursor.key()));
            }
        }
        return memberAlarms;
    }
}
