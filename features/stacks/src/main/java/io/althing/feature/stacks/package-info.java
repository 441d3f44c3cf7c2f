/// The feature `stacks` stores Terraform states with their locks, and the plans, runs and drift
/// reports that belong to them. A *stack* is one named state with all of this data. The *engine* is
/// the client program that plans and applies a stack.
///
/// **Data.** A state is stored in compressed chunks, which are encrypted if the members have a
/// master key. Each write adds a version to the stack's history. During an apply, the engine
/// appends records to the stack's *journal*, so that an interrupted apply can be recovered. The
/// engine clears the journal when it writes the state.
///
/// **Flow of a write.** The client takes the lock. A member compresses and encrypts each chunk and
/// stores it through the log. The member also reads the lineage and the serial from the state, and
/// then proposes the write. The state machine checks the lock, the lineage and the serial, and
/// turns the uploaded chunks into a new version.
///
/// **Invariants.**
/// - While a stack is locked, only the holder of the lock can write its state.
/// - A new version has the same lineage and a higher serial, unless an administrator has allowed a
///   push or restored a version.
/// - While the journal has records, only a client that reads the journal can take the lock.
/// - Each chunk belongs to exactly one version or upload.
@NullMarked
package io.althing.feature.stacks;

import org.jspecify.annotations.NullMarked;
