package io.althing.feature.registry.state.model;

/// Identifies a service instance.
///
/// @param node the name of its node
/// @param name the name of the instance, which is unique on the node across all services
public record InstanceId(String node, String name) {}
