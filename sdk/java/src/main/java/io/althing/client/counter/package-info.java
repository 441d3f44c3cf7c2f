/// Counters, latches and barriers that all clients share.
@NullMarked
package io.althing.client.counter;

import org.jspecify.annotations.NullMarked;
