/// The feature `tasks` stores the control state of distributed tasks and actors. The calls and
/// their data go directly between the client processes; the cluster decides where actors run.
///
/// **Data.** A *node* is a machine that offers resources, such as CPUs, to workers. A *job* is one
/// run of a program, whose main process is the *driver*. Nodes and jobs end with their sessions. An
/// *actor* is an object that lives in a worker. A *placement group* reserves resources in
/// *bundles*, each of which is on one node. Each time an actor is placed, it gets a new
/// *incarnation*, which is the revision of that placement.
///
/// **Flow of a request.** An operation, such as creating an actor, only records a fact and
/// schedules a placement pass. The pass ends the actors and groups that have lost their job, and
/// places the pending ones on nodes. Nodes and drivers poll for the changed state. A node starts
/// the actors that were placed on it, and reports their addresses.
///
/// **Invariants.**
/// - No node or bundle is assigned more resources than it has.
/// - An actor on a lost node is placed again only when that node can no longer acknowledge calls.
/// - A fenced write is accepted only from the current incarnation of an actor.
/// - A dead actor stays dead, and no two living actors have the same name in a namespace.
@NullMarked
package io.althing.feature.tasks;

import org.jspecify.annotations.NullMarked;
