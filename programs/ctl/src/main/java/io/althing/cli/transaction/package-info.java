/// Commands for transactions across services.
@NullMarked
package io.althing.cli.transaction;

import org.jspecify.annotations.NullMarked;
