/// Compares the performance of Althing with that of other systems under the same load. Three terms
/// recur:
///
/// - A *load* repeats requests for a fixed time, and measures their rate and latency.
/// - A *trial* is a scenario that runs once on a new cluster, such as a failover.
/// - A *turn* is the part of a comparison in which one system runs, on a new cluster.
@NullMarked
package io.althing.bench;

import org.jspecify.annotations.NullMarked;
