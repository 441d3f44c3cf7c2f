/// Makes the calls to a participant that keeps its data in Redis take effect once.
@NullMarked
package io.althing.client.transaction.redis;

import org.jspecify.annotations.NullMarked;
