package io.althing.node.request;

import io.althing.node.metrics.NodeMetrics;
import io.althing.store.command.CommandResult;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/// Counts executed operations for the metrics, as etcd does. Each put, delete and range is counted,
/// and a transaction is counted too if it executes more than one operation.
public final class OperationCounter {
    private OperationCounter() {}

    public static void count(CommandResult commandResult, NodeMetrics nodeMetrics) {
        operations(commandResult, nodeMetrics);
        if (commandResult instanceof CommandResult.Failed(var _, var failure)
                && nodeMetrics.budgetRefusals.get(failure) instanceof LongAdder refusals) {
            refusals.increment();
        }
    }

    private static int operations(CommandResult commandResult, NodeMetrics nodeMetrics) {
        return switch (commandResult) {
            case CommandResult.Put _ -> one(nodeMetrics.puts);
            case CommandResult.Deleted _ -> one(nodeMetrics.deletes);
            case CommandResult.Range _ -> one(nodeMetrics.ranges);
            case CommandResult.Transaction transaction -> {
                int sum = sum(transaction.commandResults(), nodeMetrics);
                if (sum > 1) {
                    nodeMetrics.transactions.increment();
                }
                yield sum;
            }
            case CommandResult.Batch batch -> batch.isRefusal() ? 0 : sum(batch.commandResults(), nodeMetrics);
            case CommandResult.Compacted _,
                    CommandResult.LeaseGranted _,
                    CommandResult.LeaseRevoked _,
                    CommandResult.ModuleResult _ -> 0;
            case CommandResult.Alarms _, CommandResult.Hashed _, CommandResult.Done _, CommandResult.Failed _ -> 0;
        };
    }

    private static int sum(List<CommandResult> commandResults, NodeMetrics nodeMetrics) {
        int sum = 0;
        for (CommandResult each : commandResults) {
            sum += operations(each, nodeMetrics);
        }
        return sum;
    }

    private static int one(LongAdder counter) {
        counter.increment();
        return 1;
    }
}
