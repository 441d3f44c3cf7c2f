/// Moves the data of Apollo.
@NullMarked
package io.althing.cli.migrate.apollo;

import org.jspecify.annotations.NullMarked;
