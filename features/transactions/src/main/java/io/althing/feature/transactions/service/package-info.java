/// The code that all transaction protocols share: the coordinator that calls participants, and
/// access to the transaction log on behalf of callers.
@NullMarked
package io.althing.feature.transactions.service;

import org.jspecify.annotations.NullMarked;
