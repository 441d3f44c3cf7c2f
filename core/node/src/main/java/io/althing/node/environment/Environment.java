package io.althing.node.environment;

import io.althing.journal.disk.Disk;
import io.althing.node.condition.MemberCondition;
import io.althing.node.metrics.NodeMetrics;
import io.althing.store.engine.EngineDirectory;
import io.althing.store.module.StateMachineModules;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/// Everything that a member uses from the outside world: clocks, randomness, disk, network and
/// threads. A simulator supplies its own implementations.
///
/// @param wallClock used only for the times of log entries: see
///     [io.althing.node.request.ClusterClock]
/// @param core the executor for Raft, the queues of requests, and timers. Its tasks must never
///     block
/// @param journal the executor that writes and syncs the journal
/// @param journalEnd the executor that records how far the journal is synced. It has no other work,
///     so that nothing delays that record
/// @param apply the executor that applies committed entries
/// @param leases the executor for the timers of leases
/// @param background the executor that flushes the store, reads old entries from the journal, and
///     transfers snapshots
/// @param readers the executor for reads, which may run several at once
/// @param fatalErrorHandler called when the member must stop
/// @param metrics where the member records its metrics
/// @param modules the state machine modules that requests in the log may address
public record Environment(
        MonotonicClock monotonicClock,
        WallClock wallClock,
        RandomGenerator random,
        Disk disk,
        EngineDirectory engines,
        PeerNetwork peerNetwork,
        SerialScheduler core,
        SerialScheduler journal,
        SerialScheduler journalEnd,
        SerialScheduler apply,
        SerialScheduler leases,
        SerialScheduler background,
        Executor readers,
        FatalErrorHandler fatalErrorHandler,
        NodeMetrics metrics,
        MemberCondition condition,
        StateMachineModules modules) {}
