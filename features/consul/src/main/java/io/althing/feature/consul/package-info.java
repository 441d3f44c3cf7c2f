/// The feature `consul` stores Consul's keys, sessions, events, prepared queries and ACLs. Consul's
/// services, nodes and health checks belong to the feature `registry`. Consul's HTTP API is a
/// separate protocol that uses both features.
///
/// **Data.** All data is in the tables of one state machine, `ConsulModule`. Each session has a
/// lease. A key that the session has locked is attached to that lease. When the lease ends, the
/// state machine releases or deletes the locked keys and starts their lock delay. Each ACL token is
/// also a user of the cluster, and its policies are translated into a role of the cluster.
///
/// **Flow of a request.** A write is a `ConsulRequest`, which is replicated through the log and
/// applied on every member. A read uses a `ConsulView` of one state of the store. A blocking query
/// reads the data and its revision from the same view, and then watches for later changes.
///
/// **Invariants.**
/// - A transaction takes effect completely or not at all.
/// - A key is locked by at most one session, and that session exists.
/// - No session holds a key during the key's lock delay.
/// - The secret of an ACL token is never stored, only its hash.
@NullMarked
package io.althing.feature.consul;

import org.jspecify.annotations.NullMarked;
