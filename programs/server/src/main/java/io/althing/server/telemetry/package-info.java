/// Metrics, traces and logs.
@NullMarked
package io.althing.server.telemetry;

import org.jspecify.annotations.NullMarked;
