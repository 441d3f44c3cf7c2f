/// The commands for locks, elections, sessions and ids.
@NullMarked
package io.althing.cli.coordination;

import org.jspecify.annotations.NullMarked;
