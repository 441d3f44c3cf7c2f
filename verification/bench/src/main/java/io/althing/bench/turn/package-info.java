/// Measures a turn: one load on one new cluster, from the cluster's first second. The package also
/// has blocking clients that generate such loads.
@NullMarked
package io.althing.bench.turn;

import org.jspecify.annotations.NullMarked;
