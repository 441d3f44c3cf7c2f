package io.althing.tasks.runtime;

import io.althing.tasks.ownership.OwnedKey;
import io.althing.tasks.wire.Packed;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Where a process keeps the value of an object once it knows it.
final class Slot {
    final OwnedKey key;
    volatile @Nullable Packed value;
    List<Runnable> waiters = List.of();

    /// In a borrower: whether the owner was asked for the value.
    boolean asked;

    // Only in the owner.
    String callSite = "";

    @Nullable
    PendingCall call;

    @Nullable
    Runnable onFree;

    Slot(OwnedKey key) {
        this.key = key;
    }
}
