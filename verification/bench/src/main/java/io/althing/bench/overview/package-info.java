/// Compares Althing with each system that it replaces, in one run, and writes one page with one chart.
@NullMarked
package io.althing.bench.overview;

import org.jspecify.annotations.NullMarked;
