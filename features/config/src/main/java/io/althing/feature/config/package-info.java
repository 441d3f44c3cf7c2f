/// The feature `config` stores the configuration files of applications, with drafts, reviews,
/// releases, canaries and secrets. The native API and the protocols of Apollo, Nacos and Spring
/// Cloud Config all use the same data.
///
/// **Data.** A *namespace* is one configuration file. A *release* is an immutable version of that
/// file, identified by the revision that created it. A *draft* is the next version while people
/// edit and review it. A *canary* is a release that only some clients receive. Clients *report*
/// which release they have.
///
/// **Flow of a request.** Protocols call `ConfigAccess`. Before a write, the member encrypts the
/// marked secrets and validates the file against the namespace's JSON Schema. It then proposes a
/// `ConfigRequest`, which `ConfigModule` applies on every member. For a read, `ConfigReader`
/// determines the client's file from its cluster and zone, the canaries, and the namespaces that it
/// inherits from.
///
/// **Invariants.**
/// - All operations of a request take effect in one revision, or none does.
/// - A release never changes, and is not deleted while it is in use.
/// - No author of a draft can review it, and editing a draft discards its reviews.
/// - A marked secret is encrypted before it enters the log.
@NullMarked
package io.althing.feature.config;

import org.jspecify.annotations.NullMarked;
