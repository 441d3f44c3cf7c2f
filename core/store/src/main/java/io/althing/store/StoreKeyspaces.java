package io.althing.store;

import io.althing.store.data.WorkBudget;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.engine.ReportingEngine;
import io.althing.store.index.MissingPageException;
import io.althing.store.keyspace.Keyspace;
import io.althing.store.keyspace.KeyspaceHistory;
import io.althing.store.keyspace.KeyspaceState;
import io.althing.store.keyspace.PendingKeyspace;
import io.althing.store.keyspace.PublishedKeyspaceView;
import io.althing.store.keyspace.VersionCache;
import io.althing.store.keyspace.VersionReader;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModules;
import io.althing.store.module.VersionCompactedException;
import io.althing.store.watch.WatchHub;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Holds the keyspaces of a store: one for the keys of clients, and one for each state machine
/// module.
final class StoreKeyspaces {
    private final SortedMap<Integer, Keyspace> all = new TreeMap<>();
    private final Supplier<PublishedState> published;
    private final ReportingEngine engine;
    private final VersionCache cache;
    private final Keyspace clients;

    /// Opens all keyspaces.
    ///
    /// @param watches the watchers to take over from an earlier store, by keyspace number
    StoreKeyspaces(
            ReportingEngine engine,
            VersionCache cache,
            StateMachineModules modules,
            SortedMap<Integer, WatchHub> watches,
            Supplier<PublishedState> published) {
        this.published = published;
        this.engine = engine;
        this.cache = cache;
        this.clients = open(KeyspaceId.CLIENTS, watches.getOrDefault(KeyspaceId.CLIENTS, new WatchHub()));
        for (int module : modules.numbers()) {
            open(module, watches.getOrDefault(module, WatchHub.forModule()));
        }
    }

    private Keyspace open(int number, WatchHub watches) {
        var versionReader = new VersionReader(engine, number, cache);
        var history = new KeyspaceHistory(
                engine,
                versionReader,
                number,
                () -> published.get().applied().revision(),
                () -> published.get().compacted().of(number));
        var keyspace = new Keyspace(number, versionReader, watches, history);
        all.put(number, keyspace);
        watches.attach(history);
        return keyspace;
    }

    Keyspace clients() {
        return clients;
    }

    /// Returns the keyspace with this number.
    ///
    /// @throws IllegalArgumentException if this member does not have the module with this number
    Keyspace get(int number) {
        var keyspace = all.get(number);
        if (keyspace == null) {
            throw new IllegalArgumentException("this member does not have state machine module " + number);
        }
        return keyspace;
    }

    KeyspaceView view(int module, PublishedState now) {
        var versionReader = get(module).versionReader();
        for (KeyspaceState state : module == KeyspaceId.CLIENTS ? List.of(now.clients()) : now.modules()) {
            if (state.number() == module) {
                return new PublishedKeyspaceView(
                        state,
                        versionReader,
                        now.leases(),
                        now.attachments(),
                        now.applied().revision(),
                        now.membershipState().featureLevel(),
                        now.time(),
                        now.authState().tokenKey(),
                        WorkBudget.UNLIMITED_READ,
                        missing -> checkNotDamaged(missing, now));
            }
        }
        throw new IllegalArgumentException("keyspace " + module + " is not one of a state machine module");
    }

    /// Throws if a page of the latest state is missing. Only the pages of older states are deleted,
    /// so this is damage, and repeating the read would never succeed.
    private void checkNotDamaged(VersionCompactedException missing, PublishedState read) {
        if (missing instanceof MissingPageException page
                && read.applied().index() == published.get().applied().index()) {
            throw engine.report(page.asDamage());
        }
    }

    /// Passes the newly published revisions to the watchers.
    void publish(PendingState pendingState) {
        if (pendingState.takeJump()) {
            // Send all watchers back to the history, where they find that their revisions are compacted.
            pendingState.clients().takePending();
            pendingState.modules().forEach(PendingKeyspace::takePending);
            all.values().forEach(keyspace -> keyspace.watches().attach(keyspace.history()));
            return;
        }
        clients.watches().publish(pendingState.clients().takePending());
        for (PendingKeyspace module : pendingState.modules()) {
            var revisions = module.takePending();
            if (!revisions.isEmpty()) {
                get(module.number()).watches().publish(revisions);
            }
        }
    }

    static SortedMap<Integer, WatchHub> watches(WatchHub clients) {
        var watches = new TreeMap<Integer, WatchHub>();
        watches.put(KeyspaceId.CLIENTS, clients);
        return watches;
    }

    SortedMap<Integer, WatchHub> watches() {
        var watches = new TreeMap<Integer, WatchHub>();
        all.forEach((number, keyspace) -> watches.put(number, keyspace.watches()));
        return watches;
    }

    void detachWatches() {
        all.values().forEach(keyspace -> keyspace.watches().detach(keyspace.history()));
    }
}
