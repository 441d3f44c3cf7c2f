/// The native API of sessions, locks, counters, worker numbers and rate limits.
@NullMarked
package io.althing.feature.coordination.service;

import org.jspecify.annotations.NullMarked;
