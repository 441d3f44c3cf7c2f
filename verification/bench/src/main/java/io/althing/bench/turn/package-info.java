/// Measures one load on one new cluster from its first second, and has the clients that wait for each response.
@NullMarked
package io.althing.bench.turn;

import org.jspecify.annotations.NullMarked;
