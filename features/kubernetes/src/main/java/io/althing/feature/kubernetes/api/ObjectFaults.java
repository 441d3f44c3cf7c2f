package io.althing.feature.kubernetes.api;

import io.althing.feature.kubernetes.object.ObjectKey;
import java.util.function.Predicate;

/// Faults that a test injects at one member. They concern clients, not controllers. Any thread.
public interface ObjectFaults {
    /// Ends all open watches with the code 410, as a compaction would, and returns how many there were.
    int expireWatches();

    /// Refuses the next update, patch or deletion of an object with the code 409, as a concurrent write would.
    ///
    /// @param objects chooses the objects whose write may be refused
    void conflictOnNextWrite(Predicate<ObjectKey> objects);
}
