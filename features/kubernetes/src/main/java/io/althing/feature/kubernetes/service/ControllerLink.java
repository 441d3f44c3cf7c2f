package io.althing.feature.kubernetes.service;

import io.althing.feature.kubernetes.service.storage.StoreLink;
import io.althing.feature.kubernetes.state.ObjectOperation;
import io.althing.feature.kubernetes.state.ObjectState;
import io.althing.platform.controller.ControllerContext;
import io.althing.store.command.ModuleResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// The [StoreLink] for a controller's requests, which run on the controller's scheduler.
record ControllerLink(ControllerContext context) implements StoreLink {
    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The inner future is returned through thenCompose.
    public <T> CompletableFuture<T> begin(String namespace, Supplier<CompletableFuture<T>> request) {
        Executor charged = task -> execute(() -> {
            long beganNanos = context.nanoTime();
            task.run();
            context.throttle().charge(context.ownerOf(namespace), beganNanos);
        });
        // An object without a namespace, such as the volume for a claim, can be the work of any team.
        return CompletableFuture.supplyAsync(request, namespace.isEmpty() ? this : charged)
                .thenCompose(result -> result);
    }

    @Override
    public void execute(Runnable task) {
        context.executeApart("request for Kubernetes objects", task);
    }

    @Override
    public CompletableFuture<?> catchUp() {
        return context.catchUp();
    }

    @Override
    public CompletableFuture<ModuleResponse> write(ObjectOperation operation) {
        return context.write(ObjectState.MACHINE, operation);
    }

    @Override
    public RandomGenerator random() {
        return context.random();
    }

    @Override
    public long term() {
        return context.term();
    }

    @Override
    public boolean isClient() {
        return false;
    }
}
