package io.althing.platform.secret;

import org.jspecify.annotations.Nullable;

/// Holds a member's master keys. The feature that owns the setting `--secret-keys` shares this
/// record with the other features.
///
/// @param keys the master keys; null if none are configured
public record ConfiguredKeys(@Nullable MasterKeys keys) {}
