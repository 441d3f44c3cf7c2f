package io.althing.spring.leader;

/// The application event that this process has become the leader of an election. It is published on
/// the election's own thread, so a slow listener delays that election's next event.
///
/// @param election the election's name
/// @param token the fencing token, which is greater than those of all earlier leaders
public record LeadershipAcquired(String election, long token) {}
