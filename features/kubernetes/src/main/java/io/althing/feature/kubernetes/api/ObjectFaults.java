package io.althing.feature.kubernetes.api;

import io.althing.feature.kubernetes.object.ObjectKey;
import java.util.function.Predicate;

/// Lets a test inject faults at one member. The faults affect clients, but not controllers.
/// Thread-safe.
public interface ObjectFaults {
    /// Ends all open watches with the code 410, as a compaction would, and returns how many there were.
    int expireWatches();

    /// Rejects the next update, patch or deletion of an object with status 409, as if a concurrent
    /// write had come first.
    ///
    /// @param objects selects the objects whose write may be rejected
    void conflictOnNextWrite(Predicate<ObjectKey> objects);
}
