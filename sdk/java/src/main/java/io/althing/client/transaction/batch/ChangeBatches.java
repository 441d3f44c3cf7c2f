package io.althing.client.transaction.batch;

import io.althing.api.v1.TransactionBatchRequest;
import io.althing.api.v1.TransactionBatchResponse;
import io.althing.api.v1.TransactionChange;
import io.althing.api.v1.TransactionChangeError;
import io.althing.api.v1.TransactionChangeResponse;
import io.althing.api.v1.TransactionChangeResult;
import io.althing.api.v1.TransactionsGrpc;
import io.althing.client.error.AlthingException;
import io.althing.client.error.ClientClosedException;
import io.althing.client.error.UnknownOutcomeException;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Sends the requests that begin, extend and decide transactions, several in one batch if the
/// client is busy. Thread-safe.
///
/// A batch is only the first attempt of its changes. A change that does not succeed in the batch is
/// sent again alone, which is safe because all changes are idempotent. So the retries, the timeout
/// and the exception of a change do not depend on whether it was in a batch.
public final class ChangeBatches {
    /// A larger change is sent alone, so that a batch stays far below the size limit of a request.
    private static final int CHANGE_BYTES_MAX = 2 << 10;

    private record Change(
            TransactionChange request, long startNanos, CompletableFuture<TransactionChangeResponse> result) {}

    private final Rpc rpc;
    private final Batcher<Change> batcher;

    public ChangeBatches(Rpc rpc) {
        this.rpc = rpc;
        this.batcher = new Batcher<>(rpc, this::sendAll);
    }

    public Answer<TransactionChangeResponse> send(TransactionChange.Builder request) {
        Change change = new Change(request.build(), System.nanoTime(), new CompletableFuture<>());
        if (change.request().getSerializedSize() > CHANGE_BYTES_MAX) {
            return call(change, false);
        }
        batcher.add(change);
        return new Answer<>(change.result(), rpc.callbacks());
    }

    private Answer<?> sendAll(List<Change> changes) {
        if (changes.size() == 1) {
            return sendAlone(changes.get(0), false);
        }
        TransactionBatchRequest.Builder batch = TransactionBatchRequest.newBuilder();
        changes.forEach(each -> batch.addChanges(each.request()));
        Answer<TransactionBatchResponse> answer =
                rpc.forOneAttempt().write(TransactionsGrpc.getBatchMethod(), batch.build(), response -> response);
        answer.directly((response, failure) -> answered(changes, response, failure));
        return answer;
    }

    private void answered(
            List<Change> changes, @Nullable TransactionBatchResponse response, @Nullable AlthingException failure) {
        if (response == null || response.getResultsCount() != changes.size()) {
            boolean mayHaveEffect = response != null
                    || failure instanceof UnknownOutcomeException
                    || failure instanceof ClientClosedException;
            changes.forEach(each -> sendAlone(each, mayHaveEffect));
            return;
        }
        for (int i = 0; i < changes.size(); i++) {
            TransactionChangeResult result = response.getResults(i);
            if (result.hasDone()) {
                changes.get(i).result().complete(result.getDone());
            } else {
                TransactionChangeError error = result.getError();
                sendAlone(
                        changes.get(i),
                        error.getReason().isEmpty() && Rpc.mayHaveEffect(error.getCode(), error.getMessage()));
            }
        }
    }

    private Answer<?> sendAlone(Change change, boolean mayHaveEffect) {
        Answer<TransactionChangeResponse> answer = call(change, mayHaveEffect);
        answer.directly((response, failure) -> {
            if (failure == null) {
                change.result().complete(response);
            } else {
                change.result().completeExceptionally(failure);
            }
        });
        return answer;
    }

    private Answer<TransactionChangeResponse> call(Change change, boolean mayHaveEffect) {
        TransactionChange request = change.request();
        long startNanos = change.startNanos();
        if (request.hasBegin()) {
            return rpc.resume(TransactionsGrpc.getBeginMethod(), request.getBegin(), startNanos, mayHaveEffect);
        }
        return request.hasAddBranch()
                ? rpc.resume(TransactionsGrpc.getAddBranchMethod(), request.getAddBranch(), startNanos, mayHaveEffect)
                : rpc.resume(TransactionsGrpc.getDecideMethod(), request.getDecide(), startNanos, mayHaveEffect);
    }
}
