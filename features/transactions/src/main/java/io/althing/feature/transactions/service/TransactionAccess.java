package io.althing.feature.transactions.service;

import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.TransactionRequest;
import io.althing.feature.transactions.state.TransactionResponse;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.feature.transactions.state.model.Transaction;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.ProtocolContext;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.KeyRange;
import io.althing.store.module.VersionCompactedException;
import io.grpc.StatusRuntimeException;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads and changes the transaction log on behalf of callers. Any thread; no method blocks.
///
/// A future that fails has a [StatusRuntimeException]. Protocols without gRPC translate it;
/// [GrpcErrors#reason] returns the reason for programs.
public final class TransactionAccess {
    private final Member member;
    private final InstantSource clock;
    private final Readers readers;

    /// Threads that read from the disk.
    private record Readers(ExecutorService threads) implements AutoCloseable {
        private static final int COUNT = 2;

        @Override
        public void close() {
            threads.shutdown();
        }
    }

    public TransactionAccess(ProtocolContext context, InstantSource clock) {
        this.member = context.member();
        this.clock = clock;
        this.readers = context.shared(
                Readers.class,
                _ -> new Readers(Executors.newFixedThreadPool(Readers.COUNT, context.threads("transaction-reads"))));
    }

    /// All operations take effect in one revision, or none.
    ///
    /// @return the revision; fails with the reason of a refusal
    public CompletableFuture<Long> write(Caller caller, TransactionOperation... operations) {
        return send(
                member,
                TransactionRequest.of(caller, clock.millis(), operations).onBehalfOf(caller));
    }

    /// As [#write], for a decision of an operator: it is recorded in the audit log.
    public CompletableFuture<Long> writeByHand(Caller caller, TransactionOperation... operations) {
        return send(
                member,
                TransactionRequest.of(caller, clock.millis(), operations).onBehalfOf(caller, true));
    }

    /// Sends what no user has requested.
    static CompletableFuture<Long> writeAsMember(
            Member member, InstantSource clock, List<? extends TransactionOperation> operations) {
        var request = new TransactionRequest("", clock.millis(), List.copyOf(operations));
        return send(member, request.onBehalfOf(Caller.of(User.ROOT)));
    }

    private static CompletableFuture<Long> send(Member member, Command command) {
        return ModuleRequests.send(member, command, response -> switch (response) {
            case TransactionResponse.Done(var revision) -> revision;
            case TransactionResponse.Refused refused -> throw TransactionErrors.of(refused);
            default -> throw ModuleRequests.unexpected(response);
        });
    }

    /// Reads linearizably, for a caller that has logged in. The result must leave out what [#mayRead]
    /// refuses.
    ///
    /// @param read may throw a [StatusRuntimeException]
    public <T> CompletableFuture<T> read(Caller caller, Function<TransactionReader, T> read) {
        var result = new CompletableFuture<T>();
        member.awaitLinearizable(outcome -> onReader(result, () -> {
            if (outcome instanceof Outcome.Unavailable<StoreView> unavailable) {
                throw GrpcErrors.of(unavailable.reason());
            }
            GrpcErrors.throwIfFailed(member.store().authorizer().checkAuthenticated(caller));
            result.complete(read(member, read));
        }));
        return result;
    }

    private void onReader(CompletableFuture<?> result, Runnable part) {
        try {
            readers.threads().execute(() -> {
                try {
                    part.run();
                } catch (RuntimeException e) {
                    result.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException _) {
            result.completeExceptionally(GrpcErrors.serverStopped());
        }
    }

    /// Reads the latest state of this member.
    public static <T> T read(Member member, Function<TransactionReader, T> read) {
        while (true) {
            try {
                return read.apply(new TransactionReader(member.store().keys(TransactionsModule.NUMBER)));
            } catch (VersionCompactedException _) {
                // There is a later state.
            }
        }
    }

    /// As [#read], but of this member's own state, which may be old: for what a watch has reported.
    /// Checks no permissions.
    public <T> CompletableFuture<T> readOwnState(Function<TransactionReader, T> read) {
        var result = new CompletableFuture<T>();
        onReader(result, () -> result.complete(read(member, read)));
        return result;
    }

    /// Returns a transaction that the caller may read.
    ///
    /// @throws StatusRuntimeException if there is none, or if the permission is missing
    public Transaction find(TransactionReader reader, Caller caller, String id) {
        var transaction = reader.find(id);
        if (transaction == null) {
            throw TransactionErrors.of(
                    new TransactionResponse.Refused(TransactionResponse.Reason.NO_SUCH_TRANSACTION, 0, id));
        }
        GrpcErrors.throwIfFailed(checkRead(caller, transaction));
        return transaction;
    }

    /// Whether a caller has the permission to read this transaction now.
    public boolean mayRead(Caller caller, Transaction transaction) {
        return checkRead(caller, transaction) == null;
    }

    private CommandResult.@Nullable Failure checkRead(Caller caller, Transaction transaction) {
        var key = TransactionReader.permissionKey(transaction.application(), transaction.id());
        return member.store().authorizer().checkRead(caller, KeyRange.single(key));
    }
}
