package io.althing.feature.kubernetes.service.write;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.state.ObjectOperation;
import org.jspecify.annotations.Nullable;

/// What one attempt of a write has computed.
///
/// @param operation null if nothing is to be stored
/// @param object the result, which gets the revision of the operation
/// @param isGone whether the object no longer exists afterwards
record PlannedWrite(@Nullable ObjectOperation operation, ObjectNode object, boolean isCreated, boolean isGone) {}
