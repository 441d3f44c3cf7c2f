/// The commands `doctor`, `top`, `slow` and `check`: the health, activity and capacity of a
/// cluster.
@NullMarked
package io.althing.cli.diagnostics;

import org.jspecify.annotations.NullMarked;
