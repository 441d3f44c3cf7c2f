package io.althing.node.request;

import static io.althing.node.request.WriteThresholds.BATCHES_MAX;
import static io.althing.node.request.WriteThresholds.BATCH_BYTES_MAX;
import static io.althing.node.request.WriteThresholds.BATCH_COMMANDS_MAX;
import static io.althing.node.request.WriteThresholds.BULK_BATCHES_MAX;
import static io.althing.node.request.WriteThresholds.BULK_COST_MAX;
import static io.althing.node.request.WriteThresholds.HELD_COMMANDS_MAX;
import static io.althing.node.request.WriteThresholds.IN_FLIGHT_COST_MAX;
import static io.althing.node.request.WriteThresholds.LIVENESS_BATCHES_MAX;
import static io.althing.node.request.WriteThresholds.LIVENESS_BYTES_MAX;
import static io.althing.node.request.WriteThresholds.ORDINARY_BYTES_MAX;
import static io.althing.node.request.WriteThresholds.ORDINARY_REQUEST_BYTES_MAX;
import static io.althing.node.request.WriteThresholds.USER_BULK_COST_MAX;
import static io.althing.node.request.WriteThresholds.USER_COMMANDS_MAX;
import static io.althing.node.request.WriteThresholds.USER_LIVENESS_COMMANDS_MAX;

import io.althing.store.module.WorkClass;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rules that decide which write goes next. Each method is one rule, and a write passes them in
/// the order of their numbers. The other classes of this package keep the queues and the counts,
/// and [WriteThresholds] has the limits.
///
/// There are three priorities: `LIVENESS` for locks and sessions, `ORDINARY`, and `BULK` for
/// messages and large values. Within a priority, users take turns by cost ([FairQueue]). The writes
/// of one connection never overtake each other. The rules call a batch *open* from its creation
/// until it has been applied.
final class WritePolicy {
    private WritePolicy() {}

    /// Step 1: a command has the priority that its feature declares, unless its size lowers it.
    static WorkClass highestClass(int commandBytes, int requestBytes) {
        if (commandBytes > ORDINARY_BYTES_MAX || requestBytes > ORDINARY_REQUEST_BYTES_MAX) {
            return WorkClass.BULK;
        }
        return requestBytes > LIVENESS_BYTES_MAX ? WorkClass.ORDINARY : WorkClass.LIVENESS;
    }

    /// Step 2: at a busy member, ordinary commands wait briefly, so that more share a log entry.
    static boolean holdsOrdinary(boolean isBusy, int waitingCommands) {
        return isBusy && waitingCommands < HELD_COMMANDS_MAX;
    }

    /// Step 3: a write is refused if its connection or its user has too much waiting. The limits
    /// are multiples of the free space (dynamic thresholds, Choudhury and Hahne, 1998). So any
    /// number of floods leaves some space, and a client with little waiting is not refused.
    static boolean mayWait(WorkClass workClass, long connectionBytes, long userBytes, long freeBytes) {
        return connectionBytes <= 3 * freeBytes && (userBytes <= 7 * freeBytes || workClass == WorkClass.LIVENESS);
    }

    /// Step 4: a write waits in the queue of its priority, or is demoted to bulk.
    ///
    /// @param contestedCommands the user's outstanding commands of this priority; 0 unless other
    ///     users write too ([RecentUsers])
    /// @param isExpensive whether the connection or its user has lately taken many steps to apply
    /// @param followsBulk whether the connection has an open bulk batch, which it must not overtake
    static WorkClass queueOf(WorkClass workClass, int contestedCommands, boolean isExpensive, boolean followsBulk) {
        int commandsMax = workClass == WorkClass.LIVENESS ? USER_LIVENESS_COMMANDS_MAX : USER_COMMANDS_MAX;
        return contestedCommands > commandsMax || isExpensive || followsBulk ? WorkClass.BULK : workClass;
    }

    /// Step 5: the kinds of batch are tried in this order. An ordinary batch also takes `LIVENESS`
    /// commands, so those need a batch of their own only when no ordinary batch may be opened.
    static final List<WorkClass> BATCH_ORDER = List.of(WorkClass.ORDINARY, WorkClass.LIVENESS, WorkClass.BULK);

    /// Returns whether the member may open one more batch of this kind.
    static boolean mayOpen(WorkClass kind, int openBatches, long openBulkCost) {
        return switch (kind) {
            case ORDINARY -> openBatches < BATCHES_MAX;
            case LIVENESS -> openBatches < LIVENESS_BATCHES_MAX;
            case BULK -> openBatches < BULK_BATCHES_MAX && openBulkCost < BULK_COST_MAX;
        };
    }

    /// Step 6: `LIVENESS` commands go first into an ordinary batch, but only into its first half.
    static boolean prefersLiveness(int batchCommands, int batchBytes) {
        return batchCommands < BATCH_COMMANDS_MAX / 2 && batchBytes < BATCH_BYTES_MAX / 2;
    }

    /// Step 7: a bulk batch belongs to one user, who may always have two open unless [StepShares]
    /// restrains that user. More are allowed within a cost limit, but many only if they are large.
    static boolean userMayOpenBulk(
            StepShares.@Nullable Restraint restraint, int openBatches, long openCost, long batchCostMax) {
        if (restraint != null) {
            return restraint == StepShares.Restraint.ONE_AT_A_TIME && openBatches == 0;
        }
        boolean areLarge = openCost >= openBatches * batchCostMax / 2;
        return openBatches < 2 || openCost < USER_BULK_COST_MAX && (openBatches < BATCHES_MAX || areLarge);
    }

    /// Step 8: the leader keeps only this much bulk in its log unapplied ([BulkAdmission]). It is
    /// halved while several users write, so that a flood queues up where users get equal shares.
    /// Otherwise the flood would compete for processors, where the user with more connections wins.
    static long bulkInLogCostMax(boolean isShared) {
        return isShared ? IN_FLIGHT_COST_MAX / 2 : IN_FLIGHT_COST_MAX;
    }
}
