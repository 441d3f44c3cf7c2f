package io.althing.feature.kubernetes.api;

import com.fasterxml.jackson.databind.node.ObjectNode;

/// One change in the history of an object.
///
/// @param type `ADDED`, `MODIFIED` or `DELETED`
/// @param timeMillis the cluster's time since 1970
/// @param user the name of the sender; empty for a deletion by age
/// @param object the object after the change; before it for a deletion
public record ObjectChange(
        long revision, ObjectWatch.EventType type, long timeMillis, String user, ObjectNode object) {}
