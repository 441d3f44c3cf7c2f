/// Writes metrics in the text format of Prometheus. Components with metrics implement
/// `MetricsSource`.
@NullMarked
package io.althing.platform.metrics;

import org.jspecify.annotations.NullMarked;
