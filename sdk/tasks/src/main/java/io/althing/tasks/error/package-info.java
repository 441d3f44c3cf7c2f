/// Errors that say more than Ray's. Each extends one of Ray's, which portable programs catch.
@NullMarked
package io.althing.tasks.error;

import org.jspecify.annotations.NullMarked;
