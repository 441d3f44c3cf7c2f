/// Simulates transactions across services, with applications, coordinators and participants that
/// fail, and checks what the participants have done. Further scenarios compare two-phase commit,
/// three-phase commit, and a coordinator whose decision is in a replicated log.
@NullMarked
package io.althing.feature.transactions.simulation;

import org.jspecify.annotations.NullMarked;
