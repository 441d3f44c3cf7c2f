/// Transactions across simulated services: applications, coordinators and participants that fail in
/// every way, and a check of what the participants have done. Scenarios compare two-phase commit,
/// three-phase commit, and a coordinator whose decision is in a replicated log.
@NullMarked
package io.althing.feature.transactions.simulation;

import org.jspecify.annotations.NullMarked;
