package io.althing.feature.kubernetes.controller;

import io.althing.feature.kubernetes.object.ApiResource;
import java.util.List;
import java.util.function.Function;

/// Describes an [ObjectReconciler] and how to create it.
///
/// @param name the name in the setting `kubernetes-controllers`, in metrics, in Events and in
///     managed fields
/// @param reads the kinds that [ObjectReconciler#changed] needs as whole objects. These kinds are
///     also cached
/// @param isPausable whether it starts no work for a paused team; see [#pausable]
public record ReconcilerSpec(
        String name,
        List<ApiResource> reads,
        Function<ReconcilerContext, ObjectReconciler> create,
        boolean isPausable) {
    public ReconcilerSpec(String name, List<ApiResource> reads, Function<ReconcilerContext, ObjectReconciler> create) {
        this(name, reads, create, false);
    }

    /// Describes a reconciler that turns small requests into much work. Its time is charged to the team
    /// of each object, and it waits while that team is paused. The scheduler pauses its decisions itself.
    public static ReconcilerSpec pausable(
            String name, List<ApiResource> reads, Function<ReconcilerContext, ObjectReconciler> create) {
        return new ReconcilerSpec(name, reads, create, true);
    }
}
