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
public record ReconcilerSpec(
        String name, List<ApiResource> reads, Function<ReconcilerContext, ObjectReconciler> create) {}
