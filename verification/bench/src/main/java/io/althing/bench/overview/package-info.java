/// The published comparison with all replaced systems, and the table in the READMEs.
@NullMarked
package io.althing.bench.overview;

import org.jspecify.annotations.NullMarked;
