package io.althing.feature.config.state.model;

/// The scheduled release of a draft.
///
/// @param atMillis the time of the release, in milliseconds since 1970
/// @param checkedSettings the revision of the settings whose JSON Schema was used to validate the
///     file
/// @param note who scheduled the release, when and why
public record ScheduledRelease(long atMillis, long checkedSettings, ChangeNote note) {}
