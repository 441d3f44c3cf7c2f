/// Connects to the addresses that members advertise, for the command `doctor`.
@NullMarked
package io.althing.cli.diagnostics.address;

import org.jspecify.annotations.NullMarked;
