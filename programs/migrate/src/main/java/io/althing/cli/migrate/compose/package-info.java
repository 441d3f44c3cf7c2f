/// `migrate compose`: writes a Compose file in which one member replaces the middleware.
///
/// `ComposeFile` and `ComposeService` read the file as Compose does. `Middleware` knows the
/// replaced systems, and `ServiceSelection` decides which services go. `AlthingService` builds the
/// new service, `ServiceReferences` rewrites the others, and `Warnings` says what behaves
/// differently afterwards.
@NullMarked
package io.althing.cli.migrate.compose;

import org.jspecify.annotations.NullMarked;
