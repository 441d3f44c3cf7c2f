package io.althing.feature.kubernetes.controller;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.api.mapping.StageFailures;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.controller.ObjectHaltedException;
import io.althing.platform.error.RequestException;
import io.althing.platform.scope.WorkCancelledException;
import io.althing.store.memory.HeapShare;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Runs all reconcilers, with their shared cache, for one term of the leader. Use it only on the
/// controllers' thread.
public final class ReconcilerGroup implements Controller, ObjectFeed.Listener {
    private static final System.Logger LOG = System.getLogger(ReconcilerGroup.class.getName());

    /// The number of reconciles that one reconciler may start in a pass. After that, incoming
    /// changes and the other reconcilers get their turn.
    private static final int STARTS_MAX = 16;

    /// A warning is logged when a key has failed this many times in a row. By then the back-off has
    /// grown to a few seconds.
    private static final int LOGGED_FAILURE = 10;

    private record Running(
            ReconcilerSpec spec,
            ReconcilerContext context,
            ObjectReconciler reconciler,
            ReconcilerMetrics.Counts counts) {}

    private final ControllerContext platform;
    private final ReconcilerMetrics metrics;
    private final ObjectCache cache;
    private final CachedWrites writes;
    private final List<Running> running = new ArrayList<>();

    /// Creates the reconcilers and starts the feed. The leadership must have been confirmed, so
    /// that the state contains all writes of earlier leaders.
    ///
    /// @param api an API whose writes are rejected after this term has ended
    public ReconcilerGroup(ControllerContext platform, ObjectApi api, List<ReconcilerSpec> all) {
        this.platform = platform;
        this.metrics = platform.provided(ReconcilerMetrics.class);
        var settings = platform.provided(ControllerSettings.class);
        List<ReconcilerSpec> specs =
                all.stream().filter(spec -> settings.runs(spec.name())).toList();
        this.cache = new ObjectCache(
                specs.stream().flatMap(spec -> spec.reads().stream()).toList(), settings.cacheBytesMax());
        platform.member().memory(HeapShare.KUBERNETES_CACHE).measure(cache::heldBytes);
        var stored = new StoredObjects(platform, cache);
        this.writes = new CachedWrites(api, platform, stored);
        var events = new EventRecorder(api, platform, metrics);
        for (ReconcilerSpec spec : specs) {
            var context = new ReconcilerContext(spec.name(), platform, stored, writes, events);
            if (spec.isPausable()) {
                context.work.pauseWhile(platform.throttle()::isPaused);
            }
            running.add(new Running(spec, context, spec.create().apply(context), metrics.of(spec.name())));
        }
        new ObjectFeed(platform, cache, writes, this).start();
    }

    @Override
    public void missedChanges() {
        for (Running each : running) {
            each.context.work.sweepAgain();
            each.reconciler.missedChanges();
        }
        platform.wake();
    }

    @Override
    public void changed(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode current) {
        for (Running each : running) {
            try {
                each.reconciler.changed(key, old, current);
            } catch (RuntimeException e) {
                reportDefect(e);
            }
        }
    }

    @Override
    public CompletionStage<Long> reconcile(long nowMillis) {
        // Kubernetes' objects have dates, so the queues of work use dates too.
        long dateMillis = platform.dateMillis();
        long dueMillis = Long.MAX_VALUE;
        for (Running each : running) {
            KeyedWork work = each.context.work;
            for (int i = 0; i < STARTS_MAX && work.take(dateMillis) instanceof ObjectKey key; i++) {
                each.counts.reconciles.increment();
                long beganNanos = platform.nanoTime();
                var result = completedFuture(key).thenCompose(_ -> reconcile(each, key));
                if (each.spec.isPausable()) {
                    platform.throttle().charge(platform.ownerOf(key.namespace()), beganNanos);
                }
                var _ = result.whenCompleteAsync((_, failure) -> ended(each, key, failure), platform);
                if (!result.isDone()) {
                    // Its first write runs before the next pass, and may pause its owner.
                    break;
                }
            }
            each.counts.waiting = work.waiting();
            dueMillis = Math.min(dueMillis, work.dueMillis());
        }
        metrics.cachedObjects = cache.size();
        return Controller.next(Controller.until(dueMillis, dateMillis));
    }

    private CompletionStage<?> reconcile(Running each, ObjectKey key) {
        String kind = key.group().isEmpty() ? key.plural() : key.plural() + "." + key.group();
        return platform.workOn(
                String.join("/", each.spec.name(), kind, key.namespace(), key.name()),
                each.context.stored().revision(key),
                () -> each.reconciler.reconcile(key));
    }

    private void ended(Running each, ObjectKey key, @Nullable Throwable failure) {
        int failures = each.context.work.end(key, failure != null, platform.dateMillis());
        platform.wake();
        if (failure == null) {
            return;
        }
        each.counts.failures.add(WriteFailures.isRace(failure) ? 0 : 1);
        Throwable cause = StageFailures.cause(failure);
        if (cause instanceof ObjectLookup.TooManyObjectsException || cause instanceof WorkCancelledException) {
            each.context.work.retryLate(key, platform.dateMillis());
        }
        if (cause instanceof ObjectLookup.TooManyObjectsException
                || cause instanceof ObjectHaltedException
                || cause instanceof WorkCancelledException) {
            if (each.context.stored().metadata(key) instanceof ObjectNode object) {
                String reason = switch (cause) {
                    case ObjectHaltedException _ -> "ReconcileHalted";
                    case WorkCancelledException _ -> "ReconcileCancelled";
                    default -> "TooManyObjects";
                };
                each.context.warning(object, reason, WriteFailures.message(cause));
            }
        } else if (!(cause instanceof ApiStatusException
                || cause instanceof RequestException
                || cause instanceof TimeoutException)) {
            reportDefect(cause);
        } else if (failures == LOGGED_FAILURE) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=reconcile_failed controller={0} object={1} times={2} reason=\"{3}\"",
                    each.spec.name(),
                    key.plural() + "/" + key.namespace() + "/" + key.name(),
                    failures,
                    cause.getMessage());
        }
    }

    /// Reports an unexpected exception by throwing it in a separate task, which the platform counts
    /// and logs. The other objects and reconcilers are not affected.
    private void reportDefect(Throwable defect) {
        platform.execute(() -> {
            throw new IllegalStateException("a reconciler has failed: " + defect, defect);
        });
    }

    @Override
    public void close() {
        metrics.cachedObjects = 0;
        platform.member().memory(HeapShare.KUBERNETES_CACHE).measure(() -> 0);
        running.forEach(each -> each.counts.waiting = 0);
    }
}
