/// Trials of transactions across services.
@NullMarked
package io.althing.bench.transaction;

import org.jspecify.annotations.NullMarked;
