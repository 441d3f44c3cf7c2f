package io.althing.feature.registry.state.model;

/// Identifies a health check.
///
/// @param node the name of its node
/// @param name unique on the node
public record CheckId(String node, String name) {}
