/// The telemetry of a member: Prometheus metrics, OpenTelemetry traces, and the configuration of
/// the log.
@NullMarked
package io.althing.server.telemetry;

import org.jspecify.annotations.NullMarked;
