package io.althing.client.tasks;

/// One run of an actor, from its placement on a node until it restarts or dies.
///
/// @param actor the actor's id, in hexadecimal
/// @param token the fencing token, which is greater than those of all earlier incarnations of all
///     actors
public record Incarnation(String actor, long token) {}
