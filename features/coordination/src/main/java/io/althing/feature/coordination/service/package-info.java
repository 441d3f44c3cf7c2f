/// Implements the native gRPC API for sessions, locks, counters, worker numbers and rate limits.
@NullMarked
package io.althing.feature.coordination.service;

import org.jspecify.annotations.NullMarked;
