/// Interactive transactions over keys, in one cluster or across several.
///
/// An attempt reads from one snapshot and buffers its writes. The commit checks for conflicts, and
/// the client reruns the body after a conflict. *Ordinary keys* live in one cluster and commit in
/// one log entry.
///
/// *Sharded keys* are spread over several clusters by the *shard map*, which the *home cluster*
/// stores. A commit across clusters first locks the written keys in each cluster (the *prewrite*).
/// One cluster, the *primary*, then records the decision, and the others, the *secondaries*, follow
/// it.
@NullMarked
package io.althing.client.keys;

import org.jspecify.annotations.NullMarked;
