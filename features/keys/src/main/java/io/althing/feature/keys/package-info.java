/// The keys feature: interactive transactions over keys, in one cluster and across several
/// clusters.
///
/// **Data.** There are two keyspaces. *Ordinary keys* are the cluster's normal keys, which other
/// clients use too. *Sharded keys* are spread over several clusters by key range, and are stored
/// here with their recent versions. One cluster, the *home*, keeps the *map* of which cluster
/// serves which range, and is the *oracle* that issues timestamps. The state also holds the locks
/// of pessimistic transactions and the outcomes of recent transactions.
///
/// **Flow.** A client reads at a snapshot, buffers its writes, and then commits. The commit is
/// refused if a written key has changed since the snapshot, or if a read that the client wants
/// checked no longer holds. A commit within one cluster is a single log entry. Across clusters, the
/// client runs Percolator's two-phase commit: it locks the keys in each cluster (the *prewrite*),
/// takes a commit timestamp, commits in the *primary* cluster, and then finishes the other
/// clusters. If that client dies, any client that meets its locks finishes or rolls back the
/// transaction.
///
/// **Invariants.**
///
/// - A transaction ends only once. Its outcome is stored, so a client that has lost a response can
///   ask for it.
/// - Isolation depends only on the checks at commit. Pessimistic locks merely make transactions
///   wait instead of conflict.
/// - Two clusters never serve the same sharded key, even while its range is being moved.
@NullMarked
package io.althing.feature.keys;

import org.jspecify.annotations.NullMarked;
