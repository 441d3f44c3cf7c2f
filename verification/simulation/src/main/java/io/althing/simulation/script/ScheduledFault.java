package io.althing.simulation.script;

/// One fault of a script, and the simulated time at which it is injected.
///
/// @param member the number of the target member, starting at 1; 0 stands for the leader at that
///     moment
/// @param amount a parameter whose meaning depends on the [SimFaultKind]
public record ScheduledFault(long atNanos, SimFaultKind simFaultKind, int member, long amount) {}
