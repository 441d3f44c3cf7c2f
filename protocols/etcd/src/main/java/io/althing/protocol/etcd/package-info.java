/// Implements etcd's v3 gRPC services on one member, so that etcd's clients and tools work
/// unchanged.
///
/// **Data.** The services keep no durable state. Keys, leases, users and members are in the
/// replicated store. Only open streams, such as watches, live in the memory of the member.
///
/// **Flow.** Interceptors check each call as `EtcdMethodPolicy` declares. The package `message`
/// validates the request and converts it into a command or a query. A command becomes a log entry,
/// and a query reads this member's state. The package `lock` has the Lock and Election services,
/// `gateway` has the JSON routes, and `snapshot` reads and writes etcd's snapshot files.
///
/// **Invariants.**
///
/// - A read of keys is linearizable unless the client requests a serializable read.
/// - Error codes and texts are those of etcd, because clients compare them.
/// - A stream only sends as fast as its client reads, so a slow client uses a bounded amount of
///   memory.
@NullMarked
package io.althing.protocol.etcd;

import org.jspecify.annotations.NullMarked;
