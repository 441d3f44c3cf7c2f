package io.althing.tasks.runtime;

import io.althing.tasks.ownership.OwnedKey;
import io.althing.tasks.wire.Packed;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Holds the value of a remote object in this process, and the callbacks that wait until the value
/// is known.
final class Slot {
    final OwnedKey key;
    volatile @Nullable Packed value;
    List<Runnable> waiters = List.of();

    /// Whether a request for the value is on its way to the owner. Only borrowers use this field.
    boolean asked;

    // Only the owner of the object uses the following fields.
    String callSite = "";

    @Nullable
    PendingCall call;

    @Nullable
    Runnable onFree;

    Slot(OwnedKey key) {
        this.key = key;
    }
}
