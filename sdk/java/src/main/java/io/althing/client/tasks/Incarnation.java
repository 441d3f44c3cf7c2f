package io.althing.client.tasks;

/// One life of an actor, from its placement on a node to its restart or its death.
///
/// @param actor the id of the actor, in hexadecimal digits
/// @param token the fencing token: greater than those of all earlier lives of all actors
public record Incarnation(String actor, long token) {}
