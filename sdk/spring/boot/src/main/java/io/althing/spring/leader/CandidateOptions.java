package io.althing.spring.leader;

/// The options of a candidate.
///
/// @param isEnabled whether this process takes part at all
/// @param priority candidates with a higher one are served first
/// @param value published to observers while this process leads
public record CandidateOptions(boolean isEnabled, int priority, String value) {}
