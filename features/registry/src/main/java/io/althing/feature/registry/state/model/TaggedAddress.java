package io.althing.feature.registry.state.model;

/// An additional address of a service instance, such as its address in another network.
public record TaggedAddress(String address, int port) {}
