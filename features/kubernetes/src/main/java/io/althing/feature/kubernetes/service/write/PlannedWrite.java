package io.althing.feature.kubernetes.service.write;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.state.ObjectOperation;
import org.jspecify.annotations.Nullable;

/// The result of computing one attempt of a write.
///
/// @param operation the operation to propose; null if nothing is to be stored, as in a dry run
/// @param object the object for the response; its `resourceVersion` is set once the operation is
///     applied
/// @param isGone whether the object no longer exists afterwards
record PlannedWrite(@Nullable ObjectOperation operation, ObjectNode object, boolean isCreated, boolean isGone) {}
