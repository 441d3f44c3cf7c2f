package io.althing.store;

import io.althing.store.auth.Caller;
import io.althing.store.command.Authorizer;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.MemoryBudget;
import io.althing.store.command.RangePageQuery;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.StoreInvariant;
import io.althing.store.data.WorkBudget;
import io.althing.store.engine.ReportingEngine;
import io.althing.store.index.MissingPageException;
import io.althing.store.index.StoreIndex;
import io.althing.store.keyspace.PastIndexCache;
import io.althing.store.keyspace.VersionReader;
import io.althing.store.memory.HeapShare;
import io.althing.store.module.VersionCompactedException;
import io.althing.store.query.PublishedSource;
import io.althing.store.query.RangeReader;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/// Serves reads from the last published state, while the apply thread goes on with later entries.
/// Thread-safe.
final class PublishedReads {
    private final ReportingEngine engine;
    private final StoreIndex index;
    private final Supplier<PublishedState> view;
    private final VersionReader versionReader;
    private final PastIndexCache pastIndexCache;

    PublishedReads(
            ReportingEngine engine, StoreIndex index, VersionReader versionReader, Supplier<PublishedState> view) {
        this.engine = engine;
        this.index = index;
        this.view = view;
        this.versionReader = versionReader;
        this.pastIndexCache = new PastIndexCache(engine);
    }

    /// Runs a read on the latest state. If a version or a page that it needs is deleted meanwhile,
    /// the read is repeated on a later state.
    <T> T ofLatest(Function<PublishedState, T> read) {
        return ofLatest((state, _) -> read.apply(state));
    }

    private <T> T ofLatest(BiFunction<PublishedState, PastIndexCache, T> read) {
        try {
            return read.apply(view.get(), pastIndexCache);
        } catch (VersionCompactedException _) {
            pastIndexCache.clear();
            // Pages are kept for the repetition, so that even a read that takes very long can finish.
            return index.whilePagesAreKept(() -> repeat(read));
        }
    }

    private <T> T repeat(BiFunction<PublishedState, PastIndexCache, T> read) {
        while (true) {
            PublishedState before = view.get();
            try {
                // The shared cache is not used, because other readers can fill it from older states.
                return read.apply(before, new PastIndexCache(engine));
            } catch (MissingPageException e) {
                throw engine.report(e.asDamage());
            } catch (VersionCompactedException _) {
                StoreInvariant.check(
                        view.get().applied().index() > before.applied().index(),
                        "the versions of the latest state are in the engine");
            }
        }
    }

    private PublishedSource source(PublishedState of, PastIndexCache pastIndexes) {
        return new PublishedSource(
                of.keys(),
                of.applied().revision(),
                versionReader,
                engine,
                index.deferredRows(),
                pastIndexes,
                WorkBudget.UNLIMITED_READ);
    }

    CommandResult.Range rangeUnchecked(RangeQuery query) {
        return ofLatest((state, pastIndexes) -> RangeReader.read(
                source(state, pastIndexes),
                query,
                MemoryBudget.of(HeapShare.WORK.bytes() / 2, CommandResult.Failure.RESPONSE_TOO_LARGE)));
    }

    CommandResult range(Caller caller, RangeQuery query, MemoryBudget memoryBudget) {
        return execute(
                caller,
                query,
                source -> new ReadPlan(source, true, List.of(query)),
                planned -> planned.onlyResult(memoryBudget));
    }

    CommandResult page(Caller caller, RangePageQuery page, MemoryBudget memoryBudget) {
        var query = RangeQuery.of(page.range()).at(page.revision());
        return execute(
                caller,
                query,
                source -> new ReadPlan(source, true, List.of(query)),
                planned -> RangeReader.page(planned.source(), page, memoryBudget));
    }

    CommandResult transaction(Caller caller, Command.Transaction transaction, MemoryBudget memoryBudget) {
        return execute(
                caller,
                transaction,
                source -> ReadPlan.of(source.charging(WorkBudget.forRead()), transaction),
                planned -> planned.transactionResult(memoryBudget));
    }

    /// Checks the caller's permissions and executes a read.
    ///
    /// @param plan chooses the queries to run on a state
    /// @param result runs the chosen queries
    private CommandResult execute(
            Caller caller,
            KeyOperation asked,
            Function<PublishedSource, ReadPlan> plan,
            Function<ReadPlan, CommandResult> result) {
        return ofLatest((before, pastIndexes) -> {
            var refusal = Authorizer.forReads(before.authState()).check(caller, asked);
            if (refusal != null) {
                return new CommandResult.Failed(before.applied().revision(), refusal);
            }
            try {
                var planned = plan.apply(source(before, pastIndexes));
                var failure = planned.check(before);
                if (failure != null) {
                    return failure;
                }
                CommandResult answer = result.apply(planned);
                // Check again: a compaction during the read may have deleted some of the versions.
                var compactedMeanwhile = planned.check(view.get());
                return compactedMeanwhile == null ? answer : compactedMeanwhile;
            } catch (MemoryBudget.Refused e) {
                return new CommandResult.Failed(before.applied().revision(), e.failure());
            } catch (WorkBudget.Exceeded e) {
                return new CommandResult.Failed(before.applied().revision(), CommandResult.Failure.of(e.excess()));
            }
        });
    }

    void published(long revision) {
        pastIndexCache.published(revision);
    }
}
