package io.althing.spring.leader;

/// This process now leads an election. Published to the application context on a thread of the
/// election; a slow listener delays the next event of this election.
///
/// @param election its name
/// @param token the fencing token: greater than those of all earlier leaders
public record LeadershipAcquired(String election, long token) {}
