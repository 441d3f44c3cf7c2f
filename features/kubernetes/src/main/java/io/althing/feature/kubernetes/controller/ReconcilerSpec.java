package io.althing.feature.kubernetes.controller;

import io.althing.feature.kubernetes.object.ApiResource;
import java.util.List;
import java.util.function.Function;

/// How an [ObjectReconciler] is created.
///
/// @param name for the setting `kubernetes-controllers`, metrics, events and managed fields
/// @param reads the kinds of which it needs more than [ObjectCache] keeps of all kinds
public record ReconcilerSpec(
        String name, List<ApiResource> reads, Function<ReconcilerContext, ObjectReconciler> create) {}
