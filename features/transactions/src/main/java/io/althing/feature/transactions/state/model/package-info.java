/// The records of the transaction log.
@NullMarked
package io.althing.feature.transactions.state.model;

import org.jspecify.annotations.NullMarked;
