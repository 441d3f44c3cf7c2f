/// Shares the capacity of a cluster or a member fairly between *owners*, which are teams or users.
/// [FairShares] has the rules, and the other classes apply them to slots, queues and
/// threads. The README of `platform` says which class serves which need.
///
/// The owner [FairShares#NO_OWNER] may use a whole capacity. All code here is deterministic.
@NullMarked
package io.althing.store.share;

import org.jspecify.annotations.NullMarked;
