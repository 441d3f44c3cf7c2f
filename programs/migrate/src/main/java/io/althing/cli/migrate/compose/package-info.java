/// `migrate compose`: writes a Compose file in which one member replaces the middleware.
///
/// `ComposeFile` and `Service` read the file as Compose does. `Middleware` knows the replaced
/// systems, and `Selection` decides which services go. `AlthingService` builds the new service,
/// `References` rewrites the others, and `Warnings` says what behaves differently afterwards.
@NullMarked
package io.althing.cli.migrate.compose;

import org.jspecify.annotations.NullMarked;
