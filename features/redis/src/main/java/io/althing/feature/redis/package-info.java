/// The Redis feature: replicated Redis keys, Lua scripts and published messages, for locks,
/// counters, sessions and tokens. Keys are never evicted.
///
/// **Data.** Each key is one row with its type, its expiry and, for a string, its text. The
/// elements of hashes, lists, sets and sorted sets are rows of their own. Scripts are stored too,
/// so a client loads a script only once for the whole cluster. Keyspace notifications are stored
/// like published messages.
///
/// **Flow.** The Redis protocol sends a command, or all commands of a `MULTI` transaction, as one
/// operation through the Raft log. Every member executes the operation, including any Lua script,
/// with the same result. Plain reads are served from a member's state without the log, unless their
/// result depends on the exact time. A controller removes expired keys, and another compacts the
/// history that locks and counters leave behind.
///
/// **Invariants.**
///
/// - Execution is deterministic: time comes from the log entry, and the steps and memory of scripts
///   are counted, not measured.
/// - A command never sees an expired key. Once any client has seen that a key has expired, it is
///   gone for all clients.
/// - An error that Redis knows fails only its command. Exceeding a limit that Redis does not have
///   undoes the whole operation.
@NullMarked
package io.althing.feature.redis;

import org.jspecify.annotations.NullMarked;
