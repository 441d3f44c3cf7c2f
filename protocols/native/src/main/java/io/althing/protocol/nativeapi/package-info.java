/// The gRPC services of `api`: locks, sessions, counters, worker numbers, rate limits,
/// activity, audit log.
@NullMarked
package io.althing.protocol.nativeapi;

import org.jspecify.annotations.NullMarked;
