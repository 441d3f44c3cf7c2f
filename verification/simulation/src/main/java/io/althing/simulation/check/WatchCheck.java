package io.althing.simulation.check;

import io.althing.simulation.workload.WatchWorkload.RecordedWatch;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.watch.KeyEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Checks the events that every watcher received. The events must match the watcher's filter, and
/// arrive in order, exactly once and in whole revisions. No event may precede the start revision or
/// be missing, and previous values must be correct.
public final class WatchCheck {
    private final SortedMap<Long, List<KeyEvent>> history;
    private long checked;

    public WatchCheck(SortedMap<Long, List<KeyEvent>> history) {
        this.history = history;
    }

    public long checked() {
        return checked;
    }

    /// Checks all recorded watches.
    ///
    /// @throws AssertionError if a watcher received other events than the history has
    public void check(List<RecordedWatch> recordedWatches) {
        Map<Bytes, KeyValue> state = new HashMap<>();
        Map<Long, List<@Nullable KeyValue>> before = new HashMap<>();
        history.forEach((revision, keyEvents) -> {
            List<@Nullable KeyValue> previous = new ArrayList<>();
            for (KeyEvent keyEvent : keyEvents) {
                Bytes key = keyEvent.pair().key();
                previous.add(keyEvent.isDelete() ? state.remove(key) : state.put(key, keyEvent.pair()));
            }
            before.put(revision, previous);
        });
        recordedWatches.forEach(recordedWatch -> check(recordedWatch, before));
    }

    private void check(RecordedWatch recordedWatch, Map<Long, List<@Nullable KeyValue>> before) {
        List<KeyEvent> events = recordedWatch.events();
        int at = 0;
        if (recordedWatch.upTo() < recordedWatch.from) {
            Checks.require(
                    events.isEmpty(),
                    () -> "a watcher receives events before its start revision: " + recordedWatch.from);
            return;
        }
        for (var entry :
                history.subMap(recordedWatch.from, recordedWatch.upTo() + 1).entrySet()) {
            List<KeyEvent> keyEvents = entry.getValue();
            for (int i = 0; i < keyEvents.size(); i++) {
                KeyEvent due = keyEvents.get(i);
                boolean isWanted =
                        recordedWatch.filter.range().contains(due.pair().key())
                                && (due.isDelete()
                                        ? recordedWatch.filter.wantsDeletes()
                                        : recordedWatch.filter.wantsPuts());
                if (!isWanted) {
                    continue;
                }
                KeyEvent received = at < events.size() ? events.get(at) : null;
                at++;
                if (received == null
                        || received.isDelete() != due.isDelete()
                        || !received.pair().equals(due.pair())) {
                    throw new AssertionError(
                            "a watcher from " + recordedWatch.from + " receives " + received + " instead of " + due);
                }
                KeyValue was = before.getOrDefault(entry.getKey(), List.of()).get(i);
                checkPrevious(recordedWatch, received, was);
                checked++;
            }
        }
        int all = at;
        Checks.require(
                all == events.size(),
                () -> "a watcher from " + recordedWatch.from + " to " + recordedWatch.upTo()
                        + " receives additional events: "
                        + events.subList(all, events.size()));
    }

    /// Checks the previous value in an event. It may be absent, because it may have been compacted.
    /// If it is present, it must be correct.
    private static void checkPrevious(RecordedWatch recordedWatch, KeyEvent received, @Nullable KeyValue was) {
        KeyValue previous = received.previous();
        Checks.require(
                previous == null || recordedWatch.filter.withPrevious() && previous.equals(was),
                () -> "a watcher receives, as the value before " + received.pair() + ", " + previous + ", not " + was);
    }
}
