/// The replicated state of a member: keys, leases, users and members, and the code that applies
/// committed commands to them.
///
/// **Data.** Keys live in *keyspaces*. One keyspace holds the keys of clients, as etcd's API shows
/// them. Each *state machine module* (the replicated part of a feature) has a further keyspace. A
/// command that changes keys creates one new *revision*; all keyspaces share this counter. Every
/// version of a key is a row in the storage engine until it is *compacted*, and an index, which is
/// stored in pages, points to the current versions. The heap only caches pages and values.
///
/// **Writes.** One thread, the apply thread, passes each committed log entry to [Store#apply]. The
/// commands change the *pending state*, which only that thread sees. [Store#publish] then writes
/// the changes to the engine as one batch, replaces the immutable *published state*, and notifies
/// the watchers.
///
/// **Reads.** Any thread can read the published state while later entries are applied.
///
/// **Order.** The classes of this package form no cycle. Read them from the bottom up:
///
/// 1. the state: `PublishedState`, then `PendingState`;
/// 2. reads: `ReadPlan`, `PublishedReads`, [StoreSnapshot] and [StoreView];
/// 3. one applier for each kind of command, such as `ModuleApplier` and `KeyApplier`;
/// 4. `CommandApplier`, which checks a command and selects its applier;
/// 5. [Store], which connects them.
///
/// **Invariant.** All members reach the same state from the same log. Therefore this code uses no
/// network, clock or random numbers, starts no threads, and never depends on an order that can
/// differ between members.
@NullMarked
package io.althing.store;

import org.jspecify.annotations.NullMarked;
