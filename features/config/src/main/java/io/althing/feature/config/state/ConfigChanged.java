package io.althing.feature.config.state;

import io.althing.store.command.ModuleResponse;

/// The response to a [ConfigRequest] whose operations took effect.
///
/// @param revision the revision of the change, which also identifies each release that it made. If
///     nothing changed, it is the revision of the latest change
public record ConfigChanged(long revision) implements ModuleResponse {}
