package io.althing.feature.registry.state.model;

/// Identifies a health check.
///
/// @param node the name of its node
/// @param name the name of the check, which is unique on the node
public record CheckId(String node, String name) {}
