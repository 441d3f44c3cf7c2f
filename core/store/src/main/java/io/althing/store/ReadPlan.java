package io.althing.store;

import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.MemoryBudget;
import io.althing.store.command.RangeQuery;
import io.althing.store.query.ConditionEvaluator;
import io.althing.store.query.PublishedSource;
import io.althing.store.query.RangeReader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A list of range queries that all read the same published state.
record ReadPlan(PublishedSource source, boolean isSucceeded, List<RangeQuery> queries) {
    /// Evaluates the conditions of a read-only transaction, and returns the queries of the chosen
    /// branch.
    static ReadPlan of(PublishedSource source, Command.Transaction transaction) {
        boolean holds = new ConditionEvaluator(source).hold(transaction.keyConditions());
        var queries = new ArrayList<RangeQuery>();
        for (KeyOperation keyOperation : holds ? transaction.success() : transaction.failure()) {
            queries.add((RangeQuery) keyOperation);
        }
        return new ReadPlan(source, holds, queries);
    }

    /// Returns a failure if a query asks for a revision that is compacted or in the future in the
    /// given state. Returns null otherwise.
    CommandResult.@Nullable Failed check(PublishedState publishedState) {
        for (RangeQuery query : queries) {
            var failure = check(query, publishedState);
            if (failure != null) {
                return failure;
            }
        }
        return null;
    }

    private static CommandResult.@Nullable Failed check(RangeQuery query, PublishedState publishedState) {
        long present = publishedState.applied().revision();
        if (query.revision() > present) {
            return new CommandResult.Failed(present, CommandResult.Failure.FUTURE_REVISION);
        }
        boolean isCompacted = query.revision() > 0 && query.revision() < publishedState.compactedRevision();
        return isCompacted ? new CommandResult.Failed(present, CommandResult.Failure.COMPACTED) : null;
    }

    CommandResult onlyResult(MemoryBudget memoryBudget) {
        return RangeReader.read(source, queries.getFirst(), memoryBudget);
    }

    CommandResult transactionResult(MemoryBudget memoryBudget) {
        var commandResults = new ArrayList<CommandResult>(queries.size());
        for (RangeQuery query : queries) {
            commandResults.add(RangeReader.read(source, query, memoryBudget));
        }
        return new CommandResult.Transaction(source.revision(), isSucceeded, commandResults);
    }
}
