/// Measures the memory and the disk space that each kind of data needs.
@NullMarked
package io.althing.bench.sizing;

import org.jspecify.annotations.NullMarked;
