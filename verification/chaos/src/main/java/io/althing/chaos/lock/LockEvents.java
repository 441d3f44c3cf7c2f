package io.althing.chaos.lock;

import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.platform.feature.Features;
import io.althing.store.Store;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.RocksDbDirectory;
import io.althing.store.watch.KeyEvent;
import io.althing.store.watch.StoreWatcher;
import io.althing.store.watch.WatchHub;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The events of locks and protected keys, read from the files of a stopped member.
///
/// @param claims the changes of sessions, holders and queues, by revision
/// @param resources the changes of the protected keys, by revision
/// @param revision the store's latest revision
record LockEvents(SortedMap<Long, List<KeyEvent>> claims, SortedMap<Long, List<KeyEvent>> resources, long revision) {
    private static final int BYTES_MAX = 1 << 20;
    private static final String RESOURCES = "resource/";

    /// Reads all events after a revision.
    ///
    /// @param data the member's data folder
    static LockEvents read(Path data, long after) {
        try (Store store = Store.open(new RocksDbDirectory(data.resolve("store")).open(), Features.stateMachines())) {
            return of(store, after);
        }
    }

    static LockEvents of(Store store, long after) {
        return new LockEvents(
                events(store.watches(CoordinationModule.NUMBER), new KeyRange(Bytes.EMPTY, null), after + 1),
                events(
                        store.watches(),
                        new KeyRange(Bytes.utf8(RESOURCES), Bytes.utf8(RESOURCES.replace('/', '0'))),
                        after + 1),
                store.revision());
    }

    private static SortedMap<Long, List<KeyEvent>> events(WatchHub hub, KeyRange range, long from) {
        SortedMap<Long, List<KeyEvent>> history = new TreeMap<>();
        try (StoreWatcher storeWatcher = hub.open(range, from, true, true, false, () -> {})) {
            while (true) {
                switch (storeWatcher.poll(BYTES_MAX)) {
                    case StoreWatcher.PollResult.NoEvents _ -> {
                        return history;
                    }
                    case StoreWatcher.PollResult.Events(var keyEvents, var _, var _) ->
                        keyEvents.forEach(keyEvent -> history.computeIfAbsent(
                                        keyEvent.pair().modRevision(), _ -> new ArrayList<>())
                                .add(keyEvent));
                    case StoreWatcher.PollResult.Compacted(var revision) ->
                        throw new AssertionError(
                                "the log was compacted up to " + revision + ", but is needed from " + from + " on");
                }
            }
        }
    }
}
