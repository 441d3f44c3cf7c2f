package io.althing.feature.transactions.service.nativeapi;

import io.althing.api.v1.AddBranchRequest;
import io.althing.api.v1.BeginTransactionRequest;
import io.althing.api.v1.DecideTransactionRequest;
import io.althing.api.v1.TransactionBatchRequest;
import io.althing.api.v1.TransactionBatchResponse;
import io.althing.api.v1.TransactionChange;
import io.althing.api.v1.TransactionChangeError;
import io.althing.api.v1.TransactionChangeResponse;
import io.althing.api.v1.TransactionChangeResult;
import io.althing.feature.transactions.service.ParticipantAddresses;
import io.althing.feature.transactions.service.TransactionAccess;
import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionRequest.Done;
import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.Names;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.platform.grpc.RequiredField;
import io.althing.platform.usage.ClientMeter;
import io.althing.platform.usage.UsageInterceptor;
import io.althing.store.auth.Caller;
import io.althing.store.data.Limit;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Executes the calls with which an application drives a transaction, alone or in a batch.
/// Thread-safe.
record TransactionChanges(TransactionAccess access, ParticipantAddresses addresses, TopicTargets topics) {
    @Limit(of = "changes in one Batch, and transactions in one AwaitAny", per = Limit.Per.REQUEST)
    static final int BATCH_MAX = 100;

    static CompletableFuture<TransactionChangeResponse> response(String id, CompletableFuture<Done> written) {
        return written.thenApply(done -> TransactionChangeResponse.newBuilder()
                .setId(id)
                .setRevision(done.revision())
                .setBeganMillis(done.beganMillis())
                .build());
    }

    CompletableFuture<TransactionChangeResponse> begin(Caller caller, BeginTransactionRequest request) {
        String id = request.getId().isEmpty() ? UUID.randomUUID().toString() : request.getId();
        var begin = TransactionMessages.begin(request, id);
        access.checkNewId(caller, id, begin.application());
        return response(id, write(caller, begin.branches(), begin.check(), begin));
    }

    CompletableFuture<TransactionChangeResponse> addBranch(Caller caller, AddBranchRequest request) {
        var branch = TransactionMessages.spec(request.getBranch());
        var add = new TransactionOperation.AddBranch(request.getId(), branch, true);
        return response(
                request.getId(),
                write(caller, List.of(branch), null, afterReports(request.getTriedBranchesList(), add)));
    }

    CompletableFuture<TransactionChangeResponse> decide(Caller caller, DecideTransactionRequest request) {
        RequiredField.check(request.hasCommit(), "commit", "true to commit, or to false to roll back");
        var decide = new TransactionOperation.Decide(
                request.getId(), request.getCommit(), Names.remark(request.getReason()));
        return response(
                request.getId(),
                access.send(caller, request.getByHand(), afterReports(request.getTriedBranchesList(), decide)));
    }

    /// Returns a report of success for each of the branches, followed by the operation.
    private static TransactionOperation[] afterReports(List<String> triedBranches, TransactionOperation operation) {
        var operations = new TransactionOperation[triedBranches.size() + 1];
        for (int i = 0; i < triedBranches.size(); i++) {
            operations[i] = new TransactionOperation.ReportTry(operation.transaction(), triedBranches.get(i), true, "");
        }
        operations[triedBranches.size()] = operation;
        return operations;
    }

    /// Checks the targets of new calls, and then writes the operations.
    private CompletableFuture<Done> write(
            Caller caller, List<BranchSpec> branches, @Nullable BranchCall check, TransactionOperation... operations) {
        return checkTargets(caller, branches, check).thenCompose(_ -> access.send(caller, false, operations));
    }

    /// Returns a future that fails if this cluster cannot call one of the targets.
    CompletableFuture<?> checkTargets(Caller caller, List<BranchSpec> branches, @Nullable BranchCall check) {
        try {
            for (BranchSpec branch : branches) {
                checkAddress(branch.forward());
                checkAddress(branch.backward());
            }
            checkAddress(check);
        } catch (IllegalArgumentException refusal) {
            // Authenticate before reporting this error, because it reveals which networks are allowed.
            return access.read(caller, _ -> refusal).thenCompose(CompletableFuture::failedFuture);
        }
        return topics.check(caller, branches);
    }

    private void checkAddress(@Nullable BranchCall call) {
        if (call != null) {
            addresses.check(call);
        }
    }

    /// Executes each change as a command of its own. Call this in the handler of the gRPC call.
    CompletableFuture<TransactionBatchResponse> batch(Caller caller, TransactionBatchRequest request) {
        if (request.getChangesCount() > BATCH_MAX) {
            throw new IllegalArgumentException("a batch has at most " + BATCH_MAX + " changes, not "
                    + request.getChangesCount() + ": send several batches");
        }
        ClientMeter meter = UsageInterceptor.currentMeter();
        Consumer<Throwable> refusals = UsageInterceptor.refusalListener();
        var results = new ArrayList<CompletableFuture<TransactionChangeResult>>();
        for (TransactionChange change : request.getChangesList()) {
            // The gRPC call itself has paid for the first change.
            results.add(start(caller, change, results.isEmpty() ? ClientMeter.NONE : meter)
                    .handle((done, failure) -> {
                        var result = TransactionChangeResult.newBuilder();
                        if (failure == null) {
                            return result.setDone(done).build();
                        }
                        refusals.accept(failure);
                        return result.setError(message(RequestErrors.of(failure)))
                                .build();
                    }));
        }
        return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> {
                    var response = TransactionBatchResponse.newBuilder();
                    results.forEach(each -> response.addResults(each.resultNow()));
                    return response.build();
                });
    }

    private CompletableFuture<TransactionChangeResponse> start(
            Caller caller, TransactionChange change, ClientMeter meter) {
        try {
            meter.admitNext();
            return switch (change.getChangeCase()) {
                case BEGIN -> begin(caller, change.getBegin());
                case ADD_BRANCH -> addBranch(caller, change.getAddBranch());
                case DECIDE -> decide(caller, change.getDecide());
                case CHANGE_NOT_SET ->
                    throw new IllegalArgumentException("the change is empty: set begin, add_branch or decide");
            };
        } catch (IllegalArgumentException | RequestException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static TransactionChangeError message(RequestException error) {
        return TransactionChangeError.newBuilder()
                .setCode(GrpcErrors.code(error))
                .setReason(error.reason())
                .setMessage(error.getMessage())
                .build();
    }
}
