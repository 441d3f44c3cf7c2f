/// The feature `coordination` provides sessions, locks, semaphores, elections, barriers, counters,
/// worker numbers and rate limits.
///
/// **Data.** A *session* is a lease with a label and a lock delay. An *owner* is a named part of a
/// session, such as one thread of a client. Locks, semaphores, elections and barriers are all
/// *resources*: each has a number of units, the owners that hold units, and a queue of waiting
/// requests. A *hold* records what one owner holds of one resource. Its fencing token is the
/// revision at which the resource was acquired.
///
/// **Flow of a request.** A gRPC service converts the call into a `CoordinationRequest`, which is
/// replicated through the log and applied by `CoordinationModule`. If the resources are not
/// available, the request is stored in their queues, and the call watches the row of that request.
/// A release grants the next request in the queue, which deletes that row and so completes the
/// waiting call.
///
/// **Invariants.**
/// - An exclusive holder is the only holder of its resource.
/// - The fencing tokens of a resource never decrease.
/// - A request for several resources gets all of them at once, or none.
/// - Waiting requests are served by priority, and then in the order of the log.
/// - When a session ends, its holds are released: at once, or after the lock delay if the session
///   expired.
@NullMarked
package io.althing.feature.coordination;

import org.jspecify.annotations.NullMarked;
