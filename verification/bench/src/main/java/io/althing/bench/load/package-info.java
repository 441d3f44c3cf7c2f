/// The loads, which [Benchmarks] lists.
@NullMarked
package io.althing.bench.load;

import org.jspecify.annotations.NullMarked;
