/// A plain client for Redis' protocol, and a real server to compare with.
@NullMarked
package io.althing.testkit.redis;

import org.jspecify.annotations.NullMarked;
