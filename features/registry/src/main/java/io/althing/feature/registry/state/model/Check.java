package io.althing.feature.registry.state.model;

/// A health check of an instance, or of a node and so of all its instances.
///
/// @param title for people
/// @param instance name of the instance on the same node; empty for a check of the node
/// @param output of the last run, or what was reported
/// @param notes for people
public record Check(
        CheckId id,
        String title,
        String instance,
        Health health,
        String output,
        String notes,
        CheckDefinition definition) {}
