/// A runtime for Ray's Java API. It runs remote functions (tasks) and stateful remote objects
/// (actors), and stores the values that they exchange (objects).
///
/// There are three kinds of process. The *driver* is the program that calls `Ray.init()`, and one
/// run of it is a *job*. A *worker* runs tasks or one actor. A *node* starts the workers of one
/// machine and stores large objects.
///
/// To run a task, the caller leases a worker from a node and sends the call directly to that
/// worker. The *control store* records only nodes, jobs, actors and placement groups. Calls and
/// objects never pass through it. The control store is a cluster, or the driver's memory if there
/// is no cluster.
///
/// The process that creates an object is its *owner*. The owner counts the references to the object
/// and frees it after the last reference is gone. If the owner dies, the object is lost.
///
/// Each start of an actor is an *incarnation*. An incarnation answers calls only while its node's
/// session is certainly valid, so two incarnations of one actor never answer at the same time.
@NullMarked
package io.althing.tasks;

import org.jspecify.annotations.NullMarked;
