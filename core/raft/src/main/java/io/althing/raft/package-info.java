/// The Raft consensus algorithm, as a pure state machine. References such as "Raft §5.2" are to the
/// Raft paper (Ongaro and Ousterhout, 2014), and "thesis" is Ongaro's dissertation.
///
/// **Flow.** The caller passes each event to [Raft#step] as a [RaftInput]: a message, a proposal, a
/// timer tick, or a completed disk write. The step returns a list of [RaftEffect]s, which the
/// caller executes: send a message, write to the journal, or apply committed entries.
///
/// **Data.** [RaftState] holds the term, the vote and the role. The log keeps the terms of all
/// entries, but only the newest entries themselves; older ones are in the caller's journal.
///
/// **Invariants.** A message that depends on a write is sent only after that write is durable (see
/// [EffectBuffer]). The same inputs always produce the same effects: this package uses no threads,
/// clocks, disks, sockets, logging or libraries. Time is an argument, the random generator is
/// injected, and every iteration order is defined.
@NullMarked
package io.althing.raft;

import org.jspecify.annotations.NullMarked;
