package io.althing.spring.leader;

/// The options with which this process takes part in an election.
///
/// @param isEnabled whether this process takes part at all
/// @param priority waiting candidates with a higher priority are elected first
/// @param value the value that observers see while this process leads
public record CandidateOptions(boolean isEnabled, int priority, String value) {}
