/// Metrics of the client. The only package that uses Micrometer, which is optional.
@NullMarked
package io.althing.client.metrics;

import org.jspecify.annotations.NullMarked;
