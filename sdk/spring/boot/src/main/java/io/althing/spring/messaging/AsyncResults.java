package io.althing.spring.messaging;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.FlowAdapters;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;

/// Waits for the work that a listener has only begun or described when it returns. Without that, its
/// message would be acknowledged before the work is done, and a `Mono` would never run.
final class AsyncResults {
    private AsyncResults() {}

    /// Waits for a future, or subscribes to a reactive type and waits for its end. Returns at once
    /// for any other value.
    ///
    /// @throws ExecutionException if the work has failed
    static void await(@Nullable Object result) throws ExecutionException, InterruptedException {
        if (result instanceof Future<?> future) {
            future.get();
        } else if (result instanceof CompletionStage<?> stage) {
            stage.toCompletableFuture().get();
        } else if (result instanceof Flow.Publisher<?> publisher) {
            var subscriber = new EndSubscriber();
            try {
                publisher.subscribe(subscriber);
                subscriber.end.get();
            } finally {
                subscriber.end.cancel(false);
            }
        } else if (result != null) {
            // The registry has an adapter only if the application has Reactive Streams.
            ReactiveAdapter adapter =
                    ReactiveAdapterRegistry.getSharedInstance().getAdapter(result.getClass());
            if (adapter != null) {
                await(FlowAdapters.toFlowPublisher(adapter.toPublisher(result)));
            }
        }
    }

    /// Requests and drops all items. Cancelling [#end] cancels the subscription.
    private static final class EndSubscriber implements Flow.Subscriber<Object> {
        final CompletableFuture<Boolean> end = new CompletableFuture<>();

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            var unused = end.whenComplete((value, error) -> subscription.cancel());
            subscription.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(Object item) {}

        @Override
        public void onError(Throwable error) {
            end.completeExceptionally(error);
        }

        @Override
        public void onComplete() {
            end.complete(true);
        }
    }
}
