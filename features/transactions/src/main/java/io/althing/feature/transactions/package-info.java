/// The entry point of the feature `transactions`.
@NullMarked
package io.althing.feature.transactions;

import org.jspecify.annotations.NullMarked;
