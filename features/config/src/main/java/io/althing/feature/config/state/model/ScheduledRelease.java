package io.althing.feature.config.state.model;

/// When a draft is released.
///
/// @param atMillis since 1970
/// @param checkedSettings the revision of the settings with whose JSON Schema the file was checked
/// @param note who decided it, when and why
public record ScheduledRelease(long atMillis, long checkedSettings, ChangeNote note) {}
