package io.althing.feature.transactions.service;

import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.TransactionRefusal;
import io.althing.feature.transactions.state.TransactionRequest;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.Transaction;
import io.althing.platform.ProtocolContext;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.Observed;
import io.althing.platform.read.Observer;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.platform.waiting.WaitingCall;
import io.althing.store.auth.Caller;
import io.althing.store.command.CommandResult;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Reads and changes the transaction log on behalf of callers, by the rules of [StateAccess].
/// Thread-safe; no method blocks.
public record TransactionAccess(StateAccess<TransactionRequest> state) {
    public TransactionAccess(ProtocolContext context) {
        this(context.access(TransactionsModule.MACHINE));
    }

    /// Executes operations atomically: either all take effect in one revision, or none does.
    ///
    /// @return the revision. If the request is refused, the future fails with the reason
    public CompletableFuture<Long> write(Caller caller, TransactionOperation... operations) {
        return write(caller, false, operations);
    }

    /// Executes operations atomically, and returns the revision.
    ///
    /// @param isByHand whether an operator makes the decision instead of the application. Such a
    ///     decision is recorded in the audit log
    public CompletableFuture<Long> write(Caller caller, boolean isByHand, TransactionOperation... operations) {
        return send(caller, isByHand, operations).thenApply(TransactionRequest.Done::revision);
    }

    /// Works like [#write(Caller, boolean, TransactionOperation...)], but returns the whole
    /// response. All operations must concern the same transaction.
    public CompletableFuture<TransactionRequest.Done> send(
            Caller caller, boolean isByHand, TransactionOperation... operations) {
        return send(caller, isByHand, false, operations);
    }

    /// Begins a transaction that must not exist yet, even with the same content. This needs feature
    /// level 2.
    public CompletableFuture<Long> beginNew(Caller caller, TransactionOperation begin) {
        return send(caller, false, true, begin).thenApply(TransactionRequest.Done::revision);
    }

    private CompletableFuture<TransactionRequest.Done> send(
            Caller caller, boolean isByHand, boolean isNew, TransactionOperation... operations) {
        String id = operations[0].transaction();
        if (!lookup(caller).isScoped(id)) {
            return propose(caller, isByHand, isNew, id, List.of(operations));
        }
        return lookup(caller)
                .of(operations[0])
                .thenCompose(stored -> propose(
                        caller,
                        isByHand,
                        isNew,
                        id,
                        Stream.of(operations).map(each -> each.about(stored)).toList()));
    }

    public TransactionLookup lookup(Caller caller) {
        return new TransactionLookup(state, caller);
    }

    private CompletableFuture<TransactionRequest.Done> propose(
            Caller caller, boolean isByHand, boolean isNew, String id, List<TransactionOperation> operations) {
        var request =
                new TransactionRequest(Objects.requireNonNullElse(caller.user(), ""), isByHand, operations, isNew);
        return state.write(caller, request, TransactionRequest.Done.class).exceptionallyCompose(failure -> {
            if (RequestErrors.hasReason(failure, TransactionRefusal.NO_SUCH_TRANSACTION)) {
                refuseForeignId(caller, id);
            }
            return CompletableFuture.failedFuture(failure);
        });
    }

    /// Checks that the id of a new transaction fits the team of its application.
    public void checkNewId(Caller caller, String id, String application) {
        if (state.teams().isRandomId(id)) {
            return;
        }
        try {
            state.teams().checkNewId(caller, "transaction", id, application);
        } catch (IllegalArgumentException e) {
            // Another id would not help a caller who lacks the permission.
            state.require(caller, ReadPermission.toWrite(TransactionReader.permissionKey(application, id)));
            throw e;
        }
    }

    /// Refuses an unused id of another team just as a used one, so that no team can probe for ids.
    private void refuseForeignId(Caller caller, String id) {
        if (!lookup(caller).isScoped(id) && state.teams().mayBeForeignId(caller, id)) {
            throw RequestErrors.of(CommandResult.Failure.PERMISSION_DENIED);
        }
    }

    /// Reads linearizably, and requires only that the caller is authenticated. The function itself
    /// must use [#mayRead] to omit what the caller may not see.
    public <T> CompletableFuture<T> read(Caller caller, Function<TransactionReader, T> read) {
        return read(caller, Consistency.LINEARIZABLE, read);
    }

    public <T> CompletableFuture<T> read(Caller caller, Consistency consistency, Function<TransactionReader, T> read) {
        return state.read(
                caller, ReadPermission.ANY_USER, consistency, keys -> read.apply(new TransactionReader(keys)));
    }

    /// Watches a transaction for a waiting call. Reads this member's local state now and after each
    /// change of the transaction, until the call ends. The call fails if the caller loses the
    /// permission.
    ///
    /// @param each receives each result of `read` that differs from the previous result. It may
    ///     respond to the call
    public <T> void follow(
            WaitingCall<?> call,
            Caller caller,
            ReadPermission permission,
            String id,
            Function<TransactionReader, T> read,
            Consumer<T> each) {
        Function<KeyspaceView, Observed<T>> observed = keys -> {
            var reader = new TransactionReader(keys);
            return Observed.of(read.apply(reader), reader.changesOf(id));
        };
        var observer = Observer.of(each, call::onError);
        call.hold(() -> state.observe(caller, permission, Consistency.SERIALIZABLE, observed, observer)::close);
    }

    /// Responds to a waiting call with the first result of `read` that is complete. It reads
    /// linearizably, and again after each change of one of the transactions. The function itself
    /// must check the caller's permissions.
    public <T> void awaitResult(
            WaitingCall<T> call,
            Caller caller,
            List<String> ids,
            Function<TransactionReader, T> read,
            Predicate<T> isComplete) {
        Function<KeyspaceView, Observed<T>> observed = keys -> {
            var reader = new TransactionReader(keys);
            T result = read.apply(reader);
            List<KeyRange> ranges = ids.stream()
                    .map(id -> reader.changesOf(lookup(caller).existing(reader, id)))
                    .toList();
            return new Observed<>(result, isComplete.test(result) ? List.of() : ranges);
        };
        Consumer<T> each = result -> {
            if (isComplete.test(result)) {
                call.onNext(result);
            }
        };
        var observer = Observer.of(each, call::onError);
        call.hold(() ->
                state.observe(caller, ReadPermission.ANY_USER, Consistency.LINEARIZABLE, observed, observer)::close);
    }

    /// Returns a transaction, if the caller may read it. Its id is the stored one: see
    /// [TransactionLookup].
    ///
    /// @throws RefusalException if there is no such transaction
    /// @throws RequestException if the caller lacks the permission
    public Transaction find(TransactionReader reader, Caller caller, String id) {
        var transaction = reader.find(lookup(caller).existing(reader, id));
        if (transaction == null) {
            refuseForeignId(caller, id);
            throw TransactionRefusal.NO_SUCH_TRANSACTION.of(id);
        }
        state.require(caller, toRead(transaction));
        return transaction;
    }

    /// Returns whether a caller has the permission to read a transaction now.
    public boolean mayRead(Caller caller, Transaction transaction) {
        return state.mayRead(caller, toRead(transaction));
    }

    /// Returns whether a caller may receive a call and report its outcome.
    public boolean mayFinish(Caller caller, DueCall due) {
        return state.mayRead(
                caller, ReadPermission.toWrite(TransactionReader.permissionKey(due.application(), due.transaction())));
    }

    public static ReadPermission toRead(Transaction transaction) {
        return ReadPermission.of(TransactionReader.permissionKey(transaction.application(), transaction.id()));
    }
}
