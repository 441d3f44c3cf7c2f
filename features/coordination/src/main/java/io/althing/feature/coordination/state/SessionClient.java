package io.althing.feature.coordination.state;

/// Tells operators where the client of a session runs. A text is empty if it is not known.
public record SessionClient(String host, String application, String address) {}
