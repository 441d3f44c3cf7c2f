package io.althing.platform.secret;

import org.jspecify.annotations.Nullable;

/// The master keys of a member, which the feature with the setting `--secret-keys` provides to the others.
///
/// @param keys null if the member has none
public record ConfiguredKeys(@Nullable MasterKeys keys) {}
