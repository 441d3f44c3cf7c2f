/// The benchmark has three interfaces. A [MeasuredSystem] starts servers, a [Load] uses them and
/// records figures, and a [BenchReport] presents the figures. A [Turn] is one load on one new
/// cluster. Most loads are [Traffic], which only says how to send one request.
@NullMarked
package io.althing.bench.harness;

import org.jspecify.annotations.NullMarked;
