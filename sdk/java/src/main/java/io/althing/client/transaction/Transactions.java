package io.althing.client.transaction;

import io.althing.api.v1.AddBranchRequest;
import io.althing.api.v1.BeginTransactionRequest;
import io.althing.api.v1.BranchSpec;
import io.althing.api.v1.DecideTransactionRequest;
import io.althing.api.v1.EnterBarrierRequest;
import io.althing.api.v1.GetTransactionRequest;
import io.althing.api.v1.ReportTryRequest;
import io.althing.api.v1.TransactionChange;
import io.althing.api.v1.TransactionChangeResponse;
import io.althing.api.v1.TransactionsGrpc;
import io.althing.client.error.RefusedException;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import io.althing.client.rpc.ScheduledTask;
import io.althing.client.transaction.TransactionSummary.State;
import io.althing.client.transaction.batch.ChangeBatches;
import io.althing.client.transaction.batch.EndWaits;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// Begins transactions across services, and takes part in them.
///
/// ```java
/// Saga trip = Saga.of("trip-17")
///         .step(Branch.of("flight", Target.url("http://flights/book"))
///                 .undoneBy(Target.url("http://flights/cancel")))
///         .step(Branch.of("hotel", Target.url("http://hotels/book"))
///                 .undoneBy(Target.url("http://hotels/cancel")));
/// boolean isBooked = althing.transactions().run(trip).await().isCommitted();
/// ```
///
/// The cluster keeps the transaction log. Once a request to start or to commit has succeeded, the
/// calls are made until they succeed, whatever fails. A call can arrive several times: participants
/// use a barrier, such as [io.althing.client.transaction.jdbc.JdbcBarrier].
public final class Transactions implements AutoCloseable {
    /// The cluster's reason for refusing an id that is in use.
    private static final String EXISTS = "EXISTS";

    private static final int CONCURRENCY = 16;

    private final Rpc rpc;
    private final TransactionOptions options;
    private final Set<Participant> participants;
    private final ChangeBatches changes;
    private final EndWaits ends;

    /// Creates an instance that begins transactions under the application name `default`.
    public Transactions(Rpc rpc) {
        this.rpc = rpc;
        this.options = TransactionOptions.DEFAULT;
        this.participants = ConcurrentHashMap.newKeySet();
        this.changes = new ChangeBatches(rpc);
        this.ends = new EndWaits(rpc);
    }

    private Transactions(Transactions client, TransactionOptions options) {
        this.rpc = client.rpc;
        this.options = options;
        this.participants = client.participants;
        this.changes = client.changes;
        this.ends = client.ends;
    }

    /// Returns the same client with other options for the transactions that it begins.
    public Transactions with(TransactionOptions other) {
        return new Transactions(this, other);
    }

    /// Returns the options for the transactions that this instance begins.
    public TransactionOptions options() {
        return options;
    }

    /// Starts a saga, and completes when it is over: committed, or undone because a step was
    /// refused or the time was up. Use [Answer#await(java.time.Duration)] to wait for a limited
    /// time; the saga continues.
    public Answer<TransactionDescription> run(Saga saga) {
        return start(saga).then(this::whenOver);
    }

    /// Starts a saga, and completes with its id once the cluster has stored it. From then on, the
    /// cluster runs the saga to its end.
    ///
    /// Starting the same saga again has no effect until its retention ends, by default 24 hours
    /// after the saga has ended. Fails with [RefusedException] if a different saga has this id.
    public Answer<String> start(Saga saga) {
        return begin(TransactionKind.SAGA, saga.id(), saga.toWire(), true).map(TransactionChangeResponse::getId);
    }

    /// Sends a message. Completes with its id when the cluster has stored it: it will be delivered.
    ///
    /// To send it if and only if a database transaction is committed, use
    /// [io.althing.client.transaction.jdbc.Outbox] or
    /// [io.althing.client.transaction.jdbc.MessageSender].
    ///
    /// Fails with [RefusedException] and the reason `EXISTS` if its id is that of something else,
    /// such as a saga, or a message with another target or body.
    public Answer<String> send(Message message) {
        BranchSpec branch = message.toBranch().toWire(List.of());
        CompletableFuture<String> sent = new CompletableFuture<>();
        begin(TransactionKind.MESSAGE, message.id(), List.of(branch), true).directly((response, failure) -> {
            if (failure == null) {
                sent.complete(message.id());
            } else if (failure instanceof RefusedException refusal && EXISTS.equals(refusal.reason())) {
                completeIfSent(message, refusal, sent);
            } else {
                sent.completeExceptionally(failure);
            }
        });
        return new Answer<>(sent, rpc.callbacks());
    }

    /// Handles a duplicate id. The send succeeds if the id belongs to an equal message that is
    /// being or was delivered, because the message may have been sent before with other options.
    private void completeIfSent(Message message, RefusedException refusal, CompletableFuture<String> sent) {
        String id = message.id();
        describe(id).directly((found, failure) -> {
            if (found == null) {
                sent.completeExceptionally(failure == null ? refusal : failure);
                return;
            }
            boolean isDelivered = found.state() == State.COMMITTING || found.state() == State.COMMITTED;
            if (isDelivered
                    && found.summary().kind() == TransactionKind.MESSAGE
                    && found.branches().stream()
                            .map(BranchDescription::branch)
                            .toList()
                            .equals(List.of(Branch.of(message.toBranch().toWire(List.of()))))) {
                sent.complete(id);
            } else {
                sent.completeExceptionally(refusal);
            }
        });
    }

    /// Begins a TCC transaction with a random id.
    public OpenTransaction tcc(Branch... branches) {
        return tcc(TransactionIds.random(), branches);
    }

    /// Begins a TCC (try, confirm, cancel) transaction. Blocks until the cluster has stored it.
    ///
    /// @param id an id that is unique in the cluster; 1 to 128 characters
    /// @param branches branches to register now, which saves one request each in
    ///     [OpenTransaction#attempt]
    public OpenTransaction tcc(String id, Branch... branches) {
        return open(TransactionKind.TCC, id, branches);
    }

    /// Begins a transaction of another kind than TCC. Prepare its branches in
    /// [OpenTransaction#attempt]. For databases with XA, use
    /// [io.althing.client.transaction.jdbc.XaTransactions].
    public OpenTransaction open(TransactionKind kind, String id, Branch... branches) {
        List<Branch> all = List.of(branches);
        TransactionChangeResponse begun = begin(
                        kind,
                        id,
                        all.stream().map(each -> each.toWire(List.of())).toList(),
                        false)
                .await();
        return new OpenTransaction(this, id, begun.getBeganMillis(), kind, all, true);
    }

    /// Joins a TCC transaction that another application began and will decide. Use this in a
    /// participant that has received a `try` call and must call further participants.
    public OpenTransaction join(Call call) {
        return new OpenTransaction(this, call.transaction(), call.beganMillis(), call.kind(), List.of(), false);
    }

    /// Stores a message that is delivered only if the returned transaction is committed. If there
    /// is no decision before the timeout, the cluster asks the sender.
    ///
    /// @param check the target that the cluster asks whether the sender has committed; see
    ///     [Call.Direction#CHECK]
    public OpenTransaction prepare(Message message, Target check) {
        TransactionIds.check("id of a message", message.id());
        BeginTransactionRequest request = options.toWire(
                        TransactionKind.MESSAGE,
                        message.id(),
                        List.of(message.toBranch().toWire(List.of())))
                .setCheck(check.toWire())
                .build();
        long beganMillis = begin(request).await().getBeganMillis();
        return new OpenTransaction(this, message.id(), beganMillis, TransactionKind.MESSAGE, List.of(), true);
    }

    private Answer<TransactionChangeResponse> begin(
            TransactionKind kind, String id, List<BranchSpec> branches, boolean isSubmitted) {
        TransactionIds.check("id of a transaction", id);
        return begin(options.toWire(kind, id, branches).setSubmit(isSubmitted).build());
    }

    private Answer<TransactionChangeResponse> begin(BeginTransactionRequest request) {
        return changes.send(TransactionChange.newBuilder().setBegin(request));
    }

    Answer<Long> add(String id, Branch branch, List<String> triedBranches) {
        AddBranchRequest request = AddBranchRequest.newBuilder()
                .setId(id)
                .setBranch(branch.toWire(List.of()))
                .addAllTriedBranches(triedBranches)
                .build();
        return change(changes.send(TransactionChange.newBuilder().setAddBranch(request)));
    }

    Answer<Long> reportTry(String id, String branch, boolean isDone, String answer) {
        ReportTryRequest request = ReportTryRequest.newBuilder()
                .setId(id)
                .setBranch(branch)
                .setDone(isDone)
                .setAnswer(answer)
                .build();
        return change(rpc.idempotent(TransactionsGrpc.getReportTryMethod(), request, response -> response));
    }

    Answer<Long> decide(String id, boolean isCommit, String reason, List<String> triedBranches) {
        DecideTransactionRequest request = DecideTransactionRequest.newBuilder()
                .setId(id)
                .setCommit(isCommit)
                .setReason(reason)
                .addAllTriedBranches(triedBranches)
                .build();
        return change(changes.send(TransactionChange.newBuilder().setDecide(request)));
    }

    /// Schedules a short task on the client's timer.
    ScheduledTask after(long nanos, Runnable task) {
        return rpc.after(nanos, task);
    }

    private static Answer<Long> change(Answer<TransactionChangeResponse> response) {
        return response.map(TransactionChangeResponse::getRevision);
    }

    /// Reads the status of a transaction.
    ///
    /// Fails with [io.althing.client.error.NotFoundException] if the transaction does not exist. By
    /// default, a transaction is deleted 24 hours after it has ended. In a busy cluster, the
    /// description of a finished transaction loses its branches earlier.
    public Answer<TransactionDescription> describe(String id) {
        GetTransactionRequest request =
                GetTransactionRequest.newBuilder().setId(id).build();
        return rpc.read(TransactionsGrpc.getGetMethod(), request, TransactionDescription::of);
    }

    /// Completes when a transaction is over: when all its calls have succeeded. Continues to wait
    /// while the cluster cannot be reached.
    public Answer<TransactionDescription> whenOver(String id) {
        return ends.whenOver(id).map(TransactionDescription::of);
    }

    /// Starts a participant that handles up to 16 calls at a time for a worker name, until it is
    /// closed. See [Target#worker].
    public Participant participate(String name, CallHandler handler) {
        return participate(name, CONCURRENCY, handler);
    }

    /// Starts a participant that handles the calls for a worker name until it is closed, and
    /// returns immediately. Participants with the same name share the calls.
    ///
    /// @param name the worker name; 1 to 128 characters
    /// @param concurrency the maximum number of concurrent calls
    public Participant participate(String name, int concurrency, CallHandler handler) {
        TransactionIds.check("name of a participant", name);
        Participant participant = new Participant(rpc, name, concurrency, handler, participants::remove);
        participants.add(participant);
        return participant.start();
    }

    /// Executes the steps of a saga in this program.
    public Participant participate(SagaDefinition<?> saga) {
        return participate(saga.name(), saga.handler());
    }

    /// Records a call in a barrier that the cluster stores, and returns what the participant should
    /// do with it. Call this before starting the work. It is meant for participants that have no
    /// transactional database.
    ///
    /// ```java
    /// Reply charge(Call call) {
    ///     return switch (transactions.enter(call).await()) {
    ///         case FIRST, REPEATED -> pay(call);   // the payment service ignores a repeated id
    ///         case NOTHING_TO_UNDO -> Reply.done();
    ///         case TOO_LATE -> Reply.refused("the payment was cancelled");
    ///     };
    /// }
    /// ```
    ///
    /// Fails with [RefusedException] and the reason `NOT_TRIED` for a `confirm` whose `try` was not
    /// recorded. Let the handler throw this exception, so that the branch is listed as stuck.
    public Answer<BarrierEntry> enter(Call call) {
        boolean isUndo = call.direction() == Call.Direction.BACKWARD;
        EnterBarrierRequest request = EnterBarrierRequest.newBuilder()
                .setId(call.transaction())
                .setBranch(call.branch())
                .setAction(HttpCalls.word(call.direction()))
                .setUndo(isUndo)
                .build();
        Answer<BarrierEntry> entry =
                rpc.idempotent(TransactionsGrpc.getEnterBarrierMethod(), request, response -> BarrierEntry.FIRST);
        return unlessRefused(
                entry,
                Map.of(
                        "ALREADY_DONE", BarrierEntry.REPEATED,
                        "NOTHING_TO_UNDO", BarrierEntry.NOTHING_TO_UNDO,
                        "TOO_LATE", BarrierEntry.TOO_LATE));
    }

    /// Returns an answer in which a rejection with one of the given reasons becomes the mapped
    /// value.
    private <T> Answer<T> unlessRefused(Answer<T> answer, Map<String, T> byReason) {
        CompletableFuture<T> result = new CompletableFuture<>();
        answer.directly((value, failure) -> {
            String reason = failure instanceof RefusedException refusal ? refusal.reason() : null;
            T other = reason == null ? null : byReason.get(reason);
            if (failure == null) {
                result.complete(value);
            } else if (other != null) {
                result.complete(other);
            } else {
                result.completeExceptionally(failure);
            }
        });
        return new Answer<>(result, rpc.callbacks());
    }

    /// Ends the participants of this client, see [Participant#close()].
    @Override
    public void close() {
        participants.forEach(Participant::stop);
        participants.forEach(Participant::close);
    }
}
