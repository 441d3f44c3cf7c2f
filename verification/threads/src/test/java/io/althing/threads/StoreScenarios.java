package io.althing.threads;

import static io.althing.threads.Scenario.inParallel;
import static io.althing.threads.Scenario.require;

import io.althing.store.Store;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.MemoryBudget;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.index.StoreOptions;
import io.althing.store.module.StateMachineModules;
import io.althing.store.watch.KeyEvent;
import io.althing.store.watch.StoreWatcher;
import io.althing.store.watch.WatchHub;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;

/// The hand-overs from the apply thread to readers and watchers. Each revision sets all keys to
/// its own number, so every result shows whether it belongs to one revision.
final class StoreScenarios {
    private static final KeyRange KEYS = KeyRange.prefix(Bytes.utf8("k"));

    /// The cache holds only a few pages, and replaced pages are deleted at once.
    private static final StoreOptions OPTIONS = new StoreOptions(2 << 10, 4, 1, 0);

    /// Enough keys for an index with several pages.
    private static final int READ_KEYS = 6;

    private static final int LAST_WATCHED_REVISION = 6;

    private StoreScenarios() {}

    static Command.Put put(String key, String value) {
        return new Command.Put(Bytes.utf8(key), Bytes.utf8(value), 0, false, false, false);
    }

    /// Two threads read while the apply thread publishes revisions, compacts them, writes pages of
    /// the index, and deletes old pages. The readers evict each other's pages.
    static void readers() throws InterruptedException {
        Store store = Store.open(new MemoryDirectory().open(), StateMachineModules.NONE, OPTIONS);
        setAll(store, READ_KEYS);
        store.checkpointIndex();
        Scenario.Body apply = () -> {
            for (int round = 0; round < 2; round++) {
                setAll(store, READ_KEYS);
                apply(store, new Command.Compact(store.revision()));
                while (store.maintenance().isCompactionDue()) {
                    store.maintenance().compactStep();
                }
                while (store.maintenance().isIndexMaintenanceDue(true)) {
                    store.maintenance().maintainIndex(true);
                }
            }
        };
        inParallel(apply, () -> readLatest(store), () -> readPast(store));
        store.maintenance().verifyIndex();
    }

    private static void readLatest(Store store) {
        for (int round = 0; round < 3; round++) {
            long before = store.revision();
            CommandResult result = store.range(Caller.ANONYMOUS, RangeQuery.of(KEYS), MemoryBudget.UNBOUNDED);
            require(result.revision() >= before, "a reader went back in time");
            requireState(result, result.revision());
        }
    }

    private static void readPast(Store store) {
        long revision = store.revision();
        for (int round = 0; round < 3; round++) {
            var query = RangeQuery.of(KEYS).at(revision);
            CommandResult result = store.range(Caller.ANONYMOUS, query, MemoryBudget.UNBOUNDED);
            if (result instanceof CommandResult.Failed && store.compactedRevision() > revision) {
                revision = store.revision();
            } else {
                requireState(result, revision);
            }
        }
    }

    private static void requireState(CommandResult result, long revision) {
        require(
                result instanceof CommandResult.Range range
                        && range.pairs().size() == READ_KEYS
                        && range.pairs().stream().allMatch(pair -> isOf(pair, revision)),
                "a read is not the state of one revision");
    }

    private static boolean isOf(KeyValue pair, long revision) {
        return pair != null && pair.modRevision() == revision && pair.value().equals(Bytes.utf8("r" + revision));
    }

    /// Two watchers start while the apply thread publishes revisions, and replaces the store as for
    /// a snapshot. One watcher begins in the past. Each must get every revision once and in order.
    static void watchers() throws InterruptedException {
        var directory = new MemoryDirectory();
        Store first = Store.open(directory.open(), StateMachineModules.NONE, OPTIONS);
        setAll(first, 1);
        setAll(first, 1);
        WatchHub hub = first.watches();
        Scenario.Body apply = () -> {
            setAll(first, 1);
            first.close();
            Store second = first.reopenWith(directory.open());
            while (second.revision() < LAST_WATCHED_REVISION) {
                setAll(second, 1);
            }
        };
        long past = first.revision();
        inParallel(apply, () -> watch(hub, past), () -> watch(hub, 0));
    }

    /// Polls only while the watcher has events or has called back, as the protocols do.
    private static void watch(WatchHub hub, long startRevision) throws InterruptedException {
        var ready = new Semaphore(0);
        try (StoreWatcher watcher = hub.open(KEYS, startRevision, true, true, true, ready::release)) {
            long next = startRevision == 0 ? watcher.openedAt() + 1 : startRevision;
            while (next <= LAST_WATCHED_REVISION) {
                ready.drainPermits();
                boolean isAll = true;
                switch (watcher.poll(1)) {
                    case StoreWatcher.PollResult.Events events -> {
                        for (KeyEvent event : events.keyEvents()) {
                            require(
                                    isOf(event.pair(), next) && isOf(event.previous(), next - 1),
                                    "a watcher has missed or repeated an event");
                            next++;
                        }
                        isAll = events.isAll();
                    }
                    case StoreWatcher.PollResult.NoEvents(long revision) ->
                        require(revision < next, "a watcher has reported progress before an event");
                    case StoreWatcher.PollResult.Compacted _ -> throw new AssertionError("nothing was compacted");
                }
                if (isAll && next <= LAST_WATCHED_REVISION) {
                    ready.acquire();
                }
            }
        }
    }

    private static void setAll(Store store, int keys) {
        List<KeyOperation> puts = new ArrayList<>();
        String value = "r" + (store.revision() + 1);
        for (int key = 0; key < keys; key++) {
            puts.add(put("k" + key, value));
        }
        apply(store, new Command.Transaction(List.of(), puts, List.of()));
    }

    private static void apply(Store store, Command command) {
        store.apply(1, store.applied().index() + 1, List.of(command));
        store.publish();
    }
}
