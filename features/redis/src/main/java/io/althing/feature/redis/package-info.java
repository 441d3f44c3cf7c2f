/// The keys of Redis' protocol, for locks and counters.
@NullMarked
package io.althing.feature.redis;

import org.jspecify.annotations.NullMarked;
