/// The command `check perf`, which measures a cluster under a load that it creates.
@NullMarked
package io.althing.cli.diagnostics.check;

import org.jspecify.annotations.NullMarked;
