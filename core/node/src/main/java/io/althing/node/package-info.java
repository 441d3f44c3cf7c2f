/// One running member of a cluster. It connects Raft, the journal and the store. This package is
/// its API, above all [Member]; the implementation is in the subpackages.
///
/// **A write.** The member that receives a command collects it with others into a *batch*, and
/// sends the batch to the leader. The leader appends the batch to the log as one entry. Once a
/// majority has stored the entry, every member applies it to its store, and the receiving member
/// answers the client.
///
/// **A linearizable read.** The member asks the leader for the current commit index, waits until it
/// has applied that index, and then reads its own store.
///
/// **Threads.** The *core thread* runs Raft and the queues of requests, and never blocks. The
/// *journal thread* writes and syncs the log. The *apply thread* applies committed entries. Lease
/// timers, background work and reads have their own executors. Most mutable objects belong to one
/// of these threads, and the threads communicate through queues.
///
/// **Invariants.** A write is acknowledged only after it is committed and applied. A batch is
/// applied at most once, even if the leader changes. A member with damaged files never votes under
/// its old identity again, and one with an old copy of its files only after it has caught up.
///
/// The code reaches clocks, threads, disk and network through [io.althing.node.environment], so
/// that a simulator can run it on one thread. It contains no client protocols, configuration files
/// or HTTP.
@NullMarked
package io.althing.node;

import org.jspecify.annotations.NullMarked;
