/// Metrics in the format of Prometheus, and the interface of everything that has some.
@NullMarked
package io.althing.platform.metrics;

import org.jspecify.annotations.NullMarked;
