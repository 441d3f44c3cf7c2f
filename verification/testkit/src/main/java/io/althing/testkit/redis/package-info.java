/// A minimal client for the Redis protocol, and a real Valkey or Redis server for tests that
/// compare behaviour.
@NullMarked
package io.althing.testkit.redis;

import org.jspecify.annotations.NullMarked;
