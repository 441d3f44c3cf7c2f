/// The command line `ctl`, for people and scripts. It uses the SDK only, and reads and writes
/// through a [io.althing.cli.terminal.Terminal].
@NullMarked
package io.althing.cli;

import org.jspecify.annotations.NullMarked;
