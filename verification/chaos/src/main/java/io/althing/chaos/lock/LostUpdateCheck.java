package io.althing.chaos.lock;

import io.althing.simulation.check.Checks;
import io.althing.store.watch.KeyEvent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/// Checks that no update of a lock-protected number was lost: each accepted write must be exactly
/// one greater than the previous value.
final class LostUpdateCheck {
    private final Map<String, Long> keys = new HashMap<>();

    /// Checks the writes of one history.
    ///
    /// @param writes the writes that the [RegisterServer] received
    /// @param history the changes of the protected keys, by revision
    /// @throws AssertionError if an update was lost
    void check(
            List<RegisterServer.Write> writes, SortedMap<Long, List<KeyEvent>> history, LockStatistics lockStatistics) {
        List<String> lost = new ArrayList<>();
        for (RegisterServer.Write each : writes) {
            lockStatistics.stale += each.isStale() ? 1 : 0;
            lockStatistics.staleThoughBelieved += each.isStale() && each.isBelievedSafe() ? 1 : 0;
            lockStatistics.registerWrites += each.isTaken() ? 1 : 0;
            if (each.isTaken() && each.number() != each.before() + 1) {
                lost.add("a write overwrites those of others at the register: " + each);
            }
        }
        for (Map.Entry<Long, List<KeyEvent>> each : history.entrySet()) {
            for (KeyEvent keyEvent : each.getValue()) {
                lockStatistics.keyWrites++;
                String key = keyEvent.pair().key().toString();
                long before = keys.getOrDefault(key, 0L);
                long number = ByteBuffer.wrap(keyEvent.pair().value().array()).getLong();
                keys.put(key, number);
                if (number != before + 1) {
                    lost.add("a write overwrites those of others: " + key + " goes from " + before + " to " + number
                            + " at revision " + each.getKey());
                }
            }
        }
        lockStatistics.staleTaken += lost.size();
        Checks.require(
                lost.isEmpty(),
                () -> lockStatistics.staleTaken + " updates of resources under locks were lost; " + lost.getFirst());
    }
}
