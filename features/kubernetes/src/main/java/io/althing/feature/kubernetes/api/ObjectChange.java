package io.althing.feature.kubernetes.api;

import com.fasterxml.jackson.databind.node.ObjectNode;

/// One change in the history of an object.
///
/// @param type `ADDED`, `MODIFIED` or `DELETED`
/// @param timeMillis the cluster time of the change, in milliseconds since 1970
/// @param user the name of the user who made the change; empty if the object expired
/// @param object the object after the change, or for a deletion the object before it
public record ObjectChange(
        long revision, ObjectWatch.EventType type, long timeMillis, String user, ObjectNode object) {}
