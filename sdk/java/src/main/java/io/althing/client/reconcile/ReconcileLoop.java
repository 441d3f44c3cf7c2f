package io.althing.client.reconcile;

import io.althing.api.mapping.StageFailures;
import io.althing.client.error.AlthingException;
import io.althing.client.error.ClientClosedException;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Result;
import io.althing.client.log.UserCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Calls a [Reconciler] for each key of an informer, and again after each change of that key. Each
/// such call is a *pass*.
///
/// ```java
/// ReconcileLoop loop = ReconcileLoop.of(orders)
///         .alsoFor(invoices, invoice -> List.of(invoice.orderKey()))
///         .start(4, (key, pass) -> {
///             if (orders.get(key).isPresent() && invoices.get(invoiceKey(key)).isEmpty()) {
///                 pass.wrote(kv.put(invoiceKey(key), newInvoice(key)).await());
///             }
///         });
/// ```
///
/// A pass begins only when all informers contain the writes that earlier passes reported with
/// `wrote`, so it does not repeat them because of a stale cache. A failed pass may have made a
/// write that it did not report, so after a failure the informers first catch up with the cluster.
///
/// Every process that starts a loop runs it. To run only one loop in the cluster, start it in the
/// leader of an [io.althing.client.coordination.Election], and write through a
/// [io.althing.client.guard.KvGuard].
public final class ReconcileLoop implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ReconcileLoop.class.getName());

    /// Collects the informers of a loop, and starts the loop.
    public static final class Builder {
        private final List<Informer<?>> informers = new ArrayList<>();
        private final List<Function<ReconcileLoop, Runnable>> subscriptions = new ArrayList<>();

        private Builder() {}

        /// Adds an informer of related objects, such as those that the reconciler writes.
        ///
        /// @param owners returns the keys to reconcile when an object appears, changes or disappears
        public <T> Builder alsoFor(Informer<T> informer, Function<T, Collection<Bytes>> owners) {
            return with(informer, (key, objects) -> objects.flatMap(each -> owners.apply(each).stream()));
        }

        private <T> Builder with(Informer<T> informer, BiFunction<Bytes, Stream<T>, Stream<Bytes>> affected) {
            informers.add(informer);
            subscriptions.add(loop -> informer.listen(new Informer.Listener<T>() {
                @Override
                public void onChange(Bytes key, Optional<T> previous, Optional<T> current) {
                    affected.apply(key, Stream.concat(previous.stream(), current.stream()))
                            .forEach(loop::trigger);
                }

                @Override
                public void onEnd(AlthingException cause) {
                    loop.ended.completeExceptionally(cause);
                }
            }));
            return this;
        }

        /// Starts the loop on threads of its own, which keep the JVM alive until the loop ends.
        ///
        /// @param threads how many keys are reconciled at a time, from 1 on
        public ReconcileLoop start(int threads, Reconciler reconciler) {
            if (threads < 1) {
                throw new IllegalArgumentException("a loop needs at least one thread, not " + threads);
            }
            ReconcileLoop loop = new ReconcileLoop(List.copyOf(informers), reconciler, threads);
            StageFailures.logFailure(loop.ended.whenComplete((any, failure) -> loop.stop(failure)));
            for (Function<ReconcileLoop, Runnable> subscription : subscriptions) {
                Runnable removal = subscription.apply(loop);
                StageFailures.logFailure(loop.ended.whenComplete((any, failure) -> removal.run()));
            }
            loop.workers.forEach(Thread::start);
            return loop;
        }
    }

    private final List<Informer<?>> informers;
    private final Reconciler reconciler;
    private final List<Thread> workers;
    private final WorkQueue<Bytes> queue = new WorkQueue<>();
    private final AtomicLong writtenRevision = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();

    /// The value of `failures` when the informers last caught up with the cluster.
    private final AtomicLong caughtUpFailures = new AtomicLong();

    private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();

    private ReconcileLoop(List<Informer<?>> informers, Reconciler reconciler, int threads) {
        this.informers = informers;
        this.reconciler = reconciler;
        this.workers = IntStream.range(0, threads)
                .mapToObj(number -> new Thread(this::work, "althing-reconcile-" + number))
                .toList();
    }

    /// Returns a builder for a loop that reconciles the keys of this informer.
    public static <T> Builder of(Informer<T> informer) {
        return new Builder().with(informer, (key, objects) -> Stream.of(key));
    }

    /// Queues a key for reconciliation, for example after an event in another system.
    public void trigger(Bytes key) {
        queue.add(key);
    }

    /// Returns the number of keys that wait for a pass.
    public int backlog() {
        return queue.size();
    }

    /// Completes after [#close]. It fails if an informer has ended, which ends the loop too.
    public CompletionStage<@Nullable Void> ended() {
        return ended.minimalCompletionStage();
    }

    /// Stops the loop, interrupts running reconciler calls, and waits for them to return. The
    /// informers stay open.
    @Override
    public void close() {
        ended.complete(null);
        List<Thread> others = workers.stream()
                .filter(each -> !each.equals(Thread.currentThread()))
                .toList();
        others.forEach(Thread::interrupt);
        try {
            for (Thread each : others) {
                each.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void stop(@Nullable Throwable failure) {
        queue.close();
        if (failure != null && !(failure instanceof ClientClosedException)) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "a reconcile loop has stopped, because one of its informers failed",
                    failure);
        }
    }

    private void work() {
        while (!ended.isDone()) {
            try {
                queue.take().ifPresent(this::reconcile);
            } catch (InterruptedException e) {
                // The thread was interrupted: either the loop was closed, or a reconciler left its interrupt flag
                // set.
            }
        }
    }

    private void reconcile(Bytes key) {
        try {
            long failed = failures.get();
            if (failed > caughtUpFailures.get()) {
                informers.forEach(Informer::catchUp);
                caughtUpFailures.accumulateAndGet(failed, Math::max);
            }
            long written = writtenRevision.get();
            informers.forEach(informer -> informer.awaitRevision(written));
            reconciler.reconcile(key, new KeyPass(key));
            queue.done(key);
        } catch (Throwable e) {
            failures.incrementAndGet();
            int count = queue.failed(key);
            if (Integer.bitCount(count) == 1 && !ended.isDone()) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "failure " + count + " in a row to reconcile " + key + "; it is tried again",
                        UserCode.printable(e));
            }
        }
    }

    private final class KeyPass implements Reconciler.Pass {
        private final Bytes key;

        KeyPass(Bytes key) {
            this.key = key;
        }

        @Override
        public <R extends Result> R wrote(R result) {
            writtenRevision.accumulateAndGet(result.revision(), Math::max);
            return result;
        }

        @Override
        public void repeatAfter(Duration delay) {
            queue.addAfter(key, delay);
        }
    }
}
