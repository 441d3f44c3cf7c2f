/// Locks, semaphores, elections, barriers and counters. docs/use/coordination.md describes their
/// guarantees.
///
/// A *claim* is a request for one or more resources, such as locks. A successful claim yields a
/// [Grant], which carries a fencing token: a number that is greater for each new holder. Every
/// grant belongs to a [Session], which the client keeps alive with heartbeats. When a session is
/// lost, all its grants are lost.
@NullMarked
package io.althing.client.coordination;

import org.jspecify.annotations.NullMarked;
