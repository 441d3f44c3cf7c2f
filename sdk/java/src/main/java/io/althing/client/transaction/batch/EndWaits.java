package io.althing.client.transaction.batch;

import io.althing.api.v1.AwaitTransactionsRequest;
import io.althing.api.v1.AwaitTransactionsResponse;
import io.althing.api.v1.GetTransactionRequest;
import io.althing.api.v1.TransactionDescription;
import io.althing.api.v1.TransactionState;
import io.althing.api.v1.TransactionsGrpc;
import io.althing.client.error.UnavailableException;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Waits until transactions are over. A busy client first waits for several transactions with one
/// request, because most end within milliseconds. A transaction that takes longer, or whose batch
/// fails, gets requests of its own. Thread-safe.
public final class EndWaits {
    private static final int BATCH_WAIT_MILLIS = 250;

    /// How many batches a transaction joins. A batch ends with the first of its transactions.
    private static final int BATCHES_MAX = 4;

    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Wait(String id, int batches, CompletableFuture<TransactionDescription> over) {}

    private final Rpc rpc;
    private final Batcher<Wait> batcher;

    public EndWaits(Rpc rpc) {
        this.rpc = rpc;
        this.batcher = new Batcher<>(rpc, this::sendAll);
    }

    /// Completes when the transaction is over. Continues to wait while the cluster cannot be
    /// reached.
    public Answer<TransactionDescription> whenOver(String id) {
        CompletableFuture<TransactionDescription> over = new CompletableFuture<>();
        batcher.add(new Wait(id, 1, over));
        return new Answer<>(over, rpc.callbacks(), () -> over.cancel(false));
    }

    private Answer<?> sendAll(List<Wait> waits) {
        if (waits.size() == 1) {
            return waitAlone(waits.get(0));
        }
        AwaitTransactionsRequest.Builder request =
                AwaitTransactionsRequest.newBuilder().setWaitMillis(BATCH_WAIT_MILLIS);
        waits.forEach(each -> request.addIds(each.id()));
        Answer<AwaitTransactionsResponse> answer =
                rpc.forOneAttempt().read(TransactionsGrpc.getAwaitAnyMethod(), request.build(), response -> response);
        answer.directly((response, failure) ->
                answered(waits, response == null ? AwaitTransactionsResponse.getDefaultInstance() : response));
        return answer;
    }

    private void answered(List<Wait> waits, AwaitTransactionsResponse response) {
        Map<String, TransactionDescription> over = new HashMap<>();
        response.getTransactionsList()
                .forEach(each -> over.put(each.getSummary().getId(), each));
        for (Wait wait : waits) {
            TransactionDescription found = over.get(wait.id());
            if (found != null) {
                wait.over().complete(found);
            } else if (!over.isEmpty() && wait.batches() < BATCHES_MAX) {
                batcher.add(new Wait(wait.id(), wait.batches() + 1, wait.over()));
            } else {
                continueAlone(wait);
            }
        }
    }

    private void continueAlone(Wait wait) {
        if (!wait.over().isDone()) {
            waitAlone(wait);
        }
    }

    /// Waits with requests for only this transaction, and returns the answer to the first of them.
    private Answer<?> waitAlone(Wait wait) {
        GetTransactionRequest request = GetTransactionRequest.newBuilder()
                .setId(wait.id())
                .setWaitMillis((int) WAIT.toMillis())
                .build();
        Answer<TransactionDescription> answer = rpc.waiting(WAIT.plus(rpc.timeout()))
                .read(TransactionsGrpc.getGetMethod(), request, response -> response);
        answer.directly((found, failure) -> {
            if (found != null && isOver(found.getSummary().getState())) {
                wait.over().complete(found);
            } else if (found != null) {
                continueAlone(wait);
            } else if (failure instanceof UnavailableException) {
                rpc.after(PAUSE_NANOS, () -> continueAlone(wait));
            } else if (failure != null) {
                wait.over().completeExceptionally(failure);
            }
        });
        return answer;
    }

    private static boolean isOver(TransactionState state) {
        return state == TransactionState.COMMITTED || state == TransactionState.ROLLED_BACK;
    }
}
