package io.althing.store;

import io.althing.store.account.PendingAccounts;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.data.ByteReader;
import io.althing.store.data.StoreInvariant;
import io.althing.store.encoding.AuthRows;
import io.althing.store.encoding.ChangeKey;
import io.althing.store.encoding.IndexRecord;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.encoding.MembershipRows;
import io.althing.store.encoding.MetaRows;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.keyspace.KeyspaceLoader;
import io.althing.store.keyspace.LeaseAttachment;
import io.althing.store.keyspace.LeaseEntry;
import io.althing.store.module.StateMachineModules;
import io.althing.store.tree.Tree;
import io.althing.store.tree.TreeBuilder;
import io.althing.store.tree.TreeEditor;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Loads the published state from an engine when the store is opened. It rebuilds the index from
/// the last index checkpoint and the changes after it.
public final class StoreLoader {
    private final Engine engine;
    private final KeyspaceLoader clients;
    private final SortedMap<Integer, KeyspaceLoader> modules = new TreeMap<>();

    private StoreLoader(Engine engine, StateMachineModules installed) {
        this.engine = engine;
        this.clients = new KeyspaceLoader(engine, KeyspaceId.CLIENTS, false);
        for (var module : installed.all()) {
            boolean isResident = module.keyspaceOptions().isResident();
            modules.put(module.number(), new KeyspaceLoader(engine, module.number(), isResident));
        }
    }

    /// Returns the feature level of the store in this engine, and reads nothing else.
    public static int featureLevel(Engine engine) {
        return MembershipRows.loadFeatureLevel(engine);
    }

    /// Loads the state that the engine holds.
    ///
    /// @throws IllegalArgumentException if the engine has data of a module that is not installed
    static PublishedState load(Engine engine, StateMachineModules modules) {
        return new StoreLoader(engine, modules).load();
    }

    private PublishedState load() {
        byte[] stateRow = engine.get(Column.META, MetaRows.stateKey());
        var state = stateRow == null
                ? new MetaRows.State(0, 0, PublishedState.FIRST_REVISION, PublishedState.NEVER_COMPACTED, 0, 0)
                : MetaRows.State.decode(stateRow);
        byte[] configuration = engine.get(Column.META, MetaRows.configurationKey());
        long checkpoint = IndexCheckpoint.checkpointRevision(engine);
        loadCheckpoint(checkpoint);
        removeDeleted(checkpoint);
        loadChanges(checkpoint + 1, state.revision());
        var attachments = new TreeEditor<LeaseAttachment>(Tree.empty());
        var accounts = new PendingAccounts(Tree.empty());
        return new PublishedState(
                clients.finish(attachments, accounts),
                modules.values().stream()
                        .map(module -> module.finish(attachments, accounts))
                        .toList(),
                loadLeases(accounts),
                attachments.publish(),
                accounts.publish(),
                MembershipRows.load(engine),
                AuthRows.load(engine),
                loadAlarms(),
                new Store.Applied(
                        state.term(),
                        state.index(),
                        state.revision(),
                        state.stateHash(),
                        state.timeMillis(),
                        configuration == null ? new byte[0] : configuration),
                state.compactedRevision());
    }

    private KeyspaceLoader keyspace(int number) {
        if (number == KeyspaceId.CLIENTS) {
            return clients;
        }
        var module = modules.get(number);
        if (module == null) {
            throw new IllegalArgumentException("the store has data of state machine module " + number
                    + ", which this program does not have: add the module to the class path");
        }
        return module;
    }

    private void loadCheckpoint(long revision) {
        byte[] to = IndexRecord.pagesFrom(revision + 1);
        try (var cursor = engine.scan(Column.INDEX, IndexRecord.pagesFrom(revision), to)) {
            while (cursor.next()) {
                var page = new ByteReader(cursor.value());
                while (page.remaining() > 0) {
                    var copied = IndexRecord.read(page);
                    keyspace(copied.keyspace()).add(copied);
                }
            }
        }
    }

    private void removeDeleted(long checkpoint) {
        byte[] from = IndexRecord.deletedKey(ChangeKey.from(checkpoint + 1));
        try (var cursor = engine.scan(Column.INDEX, from, null)) {
            while (cursor.next()) {
                byte[] row = IndexRecord.deletedChange(cursor.key());
                keyspace(ChangeKey.keyspace(row)).remove(ChangeKey.userKey(row));
            }
        }
    }

    private void loadChanges(long from, long revision) {
        try (var cursor = engine.scan(Column.CHANGES, ChangeKey.from(from), null)) {
            while (cursor.next()) {
                byte[] row = cursor.key();
                long at = ChangeKey.revision(row);
                StoreInvariant.check(at <= revision, "no version is newer than the state");
                keyspace(ChangeKey.keyspace(row)).apply(ChangeKey.userKey(row), at, cursor);
            }
        }
    }

    private Tree<LeaseEntry> loadLeases(PendingAccounts accounts) {
        var leases = new TreeBuilder<LeaseEntry>();
        try (var cursor = engine.scan(Column.META, MetaRows.leasesFrom(), MetaRows.leasesTo())) {
            while (cursor.next()) {
                var row = MetaRows.LeaseRow.decode(cursor.key(), cursor.value());
                accounts.countLease(row.owner(), 1);
                leases.add(new LeaseEntry(row.id(), row.ttlMillis(), row.grantIndex(), row.isOfModule(), row.owner()));
            }
        }
        return leases.build();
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
