/// Transactions over keys under chaos.
@NullMarked
package io.althing.chaos.keys;

import org.jspecify.annotations.NullMarked;
