package io.althing.feature.config.state;

import io.althing.store.command.ModuleResponse;

/// The response to a [ConfigRequest] whose operations took effect.
///
/// @param revision of the change, and of each release that it made; that of the last change if
///     nothing changed
public record ConfigChanged(long revision) implements ModuleResponse {}
