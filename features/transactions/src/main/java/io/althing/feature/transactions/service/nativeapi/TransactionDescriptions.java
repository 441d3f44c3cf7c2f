package io.althing.feature.transactions.service.nativeapi;

import io.althing.api.mapping.Mapping;
import io.althing.api.v1.AwaitTransactionsResponse;
import io.althing.api.v1.BranchDescription;
import io.althing.api.v1.BranchSpec;
import io.althing.api.v1.BranchTimes;
import io.althing.api.v1.CountOutcomesRequest;
import io.althing.api.v1.CountOutcomesResponse;
import io.althing.api.v1.ListTransactionsRequest;
import io.althing.api.v1.ListTransactionsResponse;
import io.althing.api.v1.OutcomeCount;
import io.althing.api.v1.TransactionDescription;
import io.althing.feature.transactions.service.TransactionAccess;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.model.Branch;
import io.althing.feature.transactions.state.model.RetryPolicy;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.platform.grpc.ByteStrings;
import io.althing.store.auth.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/// Builds the API's descriptions and lists of transactions for one caller, from one view of the
/// state.
record TransactionDescriptions(TransactionAccess access, TransactionReader reader, Caller caller) {
    private static final Mapping<io.althing.feature.transactions.state.model.BranchTimes, BranchTimes> TIMES =
            Mapping.of(io.althing.feature.transactions.state.model.BranchTimes.class, BranchTimes.class);
    private static final int LIST_DEFAULT = 100;
    private static final int LIST_MAX = 1_000;

    private static final int OUTCOMES_PER_PAGE = 2_000;
    private static final long INTERVAL_MILLIS_DEFAULT = 60_000;
    private static final long INTERVAL_MILLIS_MIN = 1_000;

    private static final int LOCKS_SHOWN = 100;

    /// The limit for the inputs, results and locks in one description. It keeps the response below
    /// the 4 MiB that clients accept.
    private static final int DATA_BYTES_MAX = 2 << 20;

    /// The size limit of a response with more than one description.
    private static final int SEVERAL_BYTES_MAX = 1 << 20;

    /// @param whole the name of a branch that is never shortened; empty for none
    TransactionDescription describe(String id, String whole) {
        var transaction = access.find(reader, caller, id);
        var branches = new ArrayList<BranchDescription>();
        var dataBytes = new AtomicLong();
        reader.forEachBranch(transaction.id(), each -> {
            boolean withData = dataBytes.addAndGet(dataBytes(each)) <= DATA_BYTES_MAX;
            branches.add(describe(
                    each, transaction.retry(), withData || each.spec().name().equals(whole)));
        });
        if (dataBytes.get() > DATA_BYTES_MAX) {
            branches.replaceAll(each -> each.getSpec().getName().equals(whole) ? each : withoutData(each));
        }
        return TransactionDescription.newBuilder()
                .setRevision(reader.revision())
                .setSummary(TransactionMessages.summary(transaction))
                .addAllBranches(branches)
                .build();
    }

    /// Describes those of the transactions that are over, as many as fit into one response.
    AwaitTransactionsResponse thoseOver(List<String> ids) {
        var response = AwaitTransactionsResponse.newBuilder();
        long bytes = 0;
        for (String id : ids) {
            if (access.find(reader, caller, id).state().isOver() && bytes <= SEVERAL_BYTES_MAX) {
                var description = describe(id, "");
                bytes += description.getSerializedSize();
                if (bytes <= SEVERAL_BYTES_MAX || response.getTransactionsCount() == 0) {
                    response.addTransactions(description);
                }
            }
        }
        return response.build();
    }

    private static BranchDescription withoutData(BranchDescription description) {
        return description.toBuilder()
                .setSpec(description.getSpec().toBuilder().clearInput())
                .clearResult()
                .clearLocks()
                .setShortened(true)
                .build();
    }

    private static long dataBytes(Branch branch) {
        return (long) branch.spec().input().length()
                + branch.result().length()
                + shownLocks(branch).stream().mapToInt(String::length).sum();
    }

    private static List<String> shownLocks(Branch branch) {
        var locks = branch.spec().locks();
        return locks.subList(0, Math.min(locks.size(), LOCKS_SHOWN));
    }

    private static BranchDescription describe(Branch branch, RetryPolicy retry, boolean withData) {
        var source = branch.spec();
        var spec = BranchSpec.newBuilder().setName(source.name()).addAllAfter(source.after());
        var forward = source.forward();
        if (forward != null) {
            spec.setForward(TransactionMessages.message(forward));
        }
        var backward = source.backward();
        if (backward != null) {
            spec.setBackward(TransactionMessages.message(backward));
        }
        var description = BranchDescription.newBuilder()
                .setState(TransactionMessages.message(branch.state()))
                .setTried(TransactionMessages.message(branch.tried()))
                .setFailures(branch.failures())
                .setDueMillis(branch.dueMillis())
                .setAnswer(branch.answer())
                .setStuck(branch.dueMillis() > 0 && branch.failures() >= retry.stuckAfter())
                .setShortened(!withData);
        description.setTimes(TIMES.apply(branch.times()));
        if (withData) {
            spec.setInput(ByteStrings.toByteString(source.input()));
            description.setResult(ByteStrings.toByteString(branch.result())).addAllLocks(shownLocks(branch));
        }
        return description.setSpec(spec).build();
    }

    ListTransactionsResponse list(ListTransactionsRequest request) {
        int limit = request.getLimit() <= 0 ? LIST_DEFAULT : Math.min(request.getLimit(), LIST_MAX);
        var state = TransactionMessages.state(request.getState());
        if (request.getNewestFirst() && request.getOnlyStuck()) {
            throw new IllegalArgumentException("stuck transactions are listed by id: do not set newest_first");
        }
        var listed = request.getNewestFirst()
                ? reader.newestFirst(state, request.getPage(), limit, each -> access.mayRead(caller, each))
                : reader.list(
                        state, request.getOnlyStuck(), request.getPage(), limit, each -> access.mayRead(caller, each));
        return ListTransactionsResponse.newBuilder()
                .setRevision(reader.revision())
                .addAllTransactions(listed.transactions().stream()
                        .map(TransactionMessages::summary)
                        .toList())
                .setNextPage(listed.token())
                .build();
    }

    CountOutcomesResponse countOutcomes(CountOutcomesRequest request) {
        long interval = request.getIntervalMillis() == 0 ? INTERVAL_MILLIS_DEFAULT : request.getIntervalMillis();
        if (interval < INTERVAL_MILLIS_MIN) {
            throw new IllegalArgumentException("interval_millis must be at least " + INTERVAL_MILLIS_MIN);
        }
        var ended = reader.endedSince(
                request.getFromMillis(), request.getPage(), OUTCOMES_PER_PAGE, each -> access.mayRead(caller, each));
        var counts = new TreeMap<Long, OutcomeCount.Builder>();
        for (var each : ended.transactions()) {
            var count = counts.computeIfAbsent(
                    each.endedMillis() / interval * interval,
                    from -> OutcomeCount.newBuilder().setFromMillis(from));
            if (each.state() == TransactionState.COMMITTED) {
                count.setCommitted(count.getCommitted() + 1);
            } else {
                count.setRolledBack(count.getRolledBack() + 1);
            }
        }
        var response = CountOutcomesResponse.newBuilder().setNextPage(ended.token());
        counts.values().forEach(response::addIntervals);
        return response.build();
    }
}
