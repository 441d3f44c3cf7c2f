package io.althing.tasks.runtime;

import io.althing.tasks.ownership.ObjectKey;
import io.althing.tasks.wire.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Where a process keeps the value of an object once it knows it.
final class Slot {
    final ObjectKey key;
    volatile @Nullable Value value;
    List<Runnable> waiters = List.of();

    /// In a borrower: whether the owner was asked for the value.
    boolean asked;

    // Only in the owner.
    String callSite = "";

    @Nullable
    PendingCall call;

    @Nullable
    Runnable onFree;

    Slot(ObjectKey key) {
        this.key = key;
    }
}
