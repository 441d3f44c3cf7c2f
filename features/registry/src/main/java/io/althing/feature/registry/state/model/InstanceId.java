package io.althing.feature.registry.state.model;

/// Identifies a service instance.
///
/// @param node the name of its node
/// @param name unique on the node, whatever the service
public record InstanceId(String node, String name) {}
