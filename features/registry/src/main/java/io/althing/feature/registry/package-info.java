/// The feature `registry` stores the instances of services with their health, so that clients can
/// find them. The native API and the protocols for service discovery, such as Consul's API and DNS,
/// all use the same data.
///
/// **Data.** A *node* is a machine or container. An *instance* is one running copy of a service on
/// a node. It is either permanent or attached to the lease of its *owner*, the program that
/// registered it. A *check* records the health of an instance or of a whole node. The cluster also
/// keeps read-only *copies* of the registries of other data centres.
///
/// **Flow of a request.** A write is a `RegistryRequest`, which is replicated through the log and
/// applied by `RegistryModule`. The row of an instance includes its address and its combined
/// health, so a subscriber needs only one watch per service. The members divide the active checks,
/// such as HTTP checks, among themselves, and write a result only when it has changed. The leader
/// polls the other data centres and writes their changes to the log.
///
/// **Invariants.**
/// - All operations of a request take effect, or none does.
/// - Every instance and every check belongs to a node that exists.
/// - The health of an instance is the worst health of its own checks and its node's checks.
///   `MemberCheck` describes the one exception.
/// - Expiry cannot remove most instances of a large service at once: see `ExpiryBrake`.
@NullMarked
package io.althing.feature.registry;

import org.jspecify.annotations.NullMarked;
