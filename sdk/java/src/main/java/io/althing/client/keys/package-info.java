/// Transactions over keys, in one cluster and across several.
@NullMarked
package io.althing.client.keys;

import org.jspecify.annotations.NullMarked;
