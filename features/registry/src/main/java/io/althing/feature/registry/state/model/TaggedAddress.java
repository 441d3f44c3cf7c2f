package io.althing.feature.registry.state.model;

/// Another address of a service instance.
public record TaggedAddress(String address, int port) {}
