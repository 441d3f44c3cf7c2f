/// Implements `./althing bench`. Begin with the package `harness`, which explains the design.
@NullMarked
package io.althing.bench;

import org.jspecify.annotations.NullMarked;
