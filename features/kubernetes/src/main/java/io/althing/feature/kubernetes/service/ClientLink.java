package io.althing.feature.kubernetes.service;

import io.althing.feature.kubernetes.service.storage.StoreLink;
import io.althing.feature.kubernetes.state.ObjectOperation;
import io.althing.feature.kubernetes.state.ObjectState;
import io.althing.platform.ProtocolContext;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.ReadQueue;
import io.althing.platform.scope.WorkScope;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.AuditAction;
import io.althing.store.command.ModuleResponse;
import io.althing.store.module.KeyspaceView;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The [StoreLink] for a client's requests. Each request first waits in a bounded queue, which
/// rejects it under overload. Its later steps are queued without a limit, so that a request is
/// never rejected as overload after it has written. All steps run in the scope of the request.
///
/// @param audit the record for each write; null for those that the state machine chooses
record ClientLink(
        ProtocolContext context,
        ReadQueue queue,
        Caller caller,
        WorkScope scope,
        @Nullable AuditAction audit) implements StoreLink {
    ClientLink(ProtocolContext context, ReadQueue queue, Caller caller, WorkScope scope) {
        this(context, queue, caller, scope, null);
    }

    @Override
    public StoreLink recording(AuditAction action) {
        return new ClientLink(context, queue, caller, scope, action);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The inner future is returned through thenCompose.
    public <T> CompletableFuture<T> begin(String namespace, Supplier<CompletableFuture<T>> request) {
        try (var _ = scope.begin()) {
            return queue.submit(caller, 0, request).thenCompose(result -> result);
        }
    }

    @Override
    public void execute(Runnable task) {
        queue.resume(caller, scope, task);
    }

    @Override
    public CompletableFuture<?> catchUp() {
        return await(context.access(ObjectState.MACHINE).read(caller, ReadPermission.ANY_USER, KeyspaceView::revision));
    }

    @Override
    public CompletableFuture<ModuleResponse> write(ObjectOperation operation) {
        return await(
                audit == null
                        ? context.access(ObjectState.MACHINE).write(caller, operation, ModuleResponse.class)
                        : ModuleRequests.send(
                                context.member(),
                                ObjectState.MACHINE.command(operation).onBehalfOf(caller, audit)));
    }

    @Override
    public Executor watchExecutor() {
        return context.watchExecutor();
    }

    @Override
    public RandomGenerator random() {
        return () -> ThreadLocalRandom.current().nextLong();
    }

    @Override
    public long term() {
        return 0;
    }

    @Override
    public boolean isClient() {
        return true;
    }
}
