package io.althing.feature.kubernetes.controller;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.error.RequestException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// The reconcilers of one term, with their cache. Belongs to the thread of the controllers.
public final class ReconcilerGroup implements Controller {
    private static final System.Logger LOG = System.getLogger(ReconcilerGroup.class.getName());

    /// How many reconciles each reconciler begins in a pass, before changes and the others have their turn.
    private static final int STARTS_MAX = 16;

    /// The delay has grown to some seconds after so many failures in a row.
    private static final int LOGGED_FAILURE = 10;

    private record Running(
            String name, ReconcilerContext context, ObjectReconciler reconciler, ReconcilerMetrics.Counts counts) {}

    private final ControllerContext platform;
    private final ReconcilerMetrics metrics;
    private final ObjectCache cache;
    private final CachedWrites writes;
    private final List<Running> running = new ArrayList<>();

    /// Fills the cache. The leadership must have been confirmed, so that the cache has all that earlier
    /// leaders have written.
    ///
    /// @param api is fenced by this term
    public ReconcilerGroup(ControllerContext platform, ObjectApi api, List<ReconcilerSpec> all) {
        this.platform = platform;
        this.metrics = platform.provided(ReconcilerMetrics.class);
        var settings = platform.provided(ControllerSettings.class);
        List<ReconcilerSpec> specs =
                all.stream().filter(spec -> settings.runs(spec.name())).toList();
        this.cache = new ObjectCache(
                specs.stream().flatMap(spec -> spec.reads().stream()).toList());
        this.writes = new CachedWrites(api, platform, cache);
        var events = new EventRecorder(api, platform, metrics);
        for (ReconcilerSpec spec : specs) {
            var context = new ReconcilerContext(spec.name(), platform, cache, writes, events);
            running.add(new Running(spec.name(), context, spec.create().apply(context), metrics.of(spec.name())));
        }
        new ObjectFeed(platform, cache, writes, this::changed).start();
    }

    private void changed(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode current) {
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
        long dueMillis = Long.MAX_VALUE;
        for (Running each : running) {
            KeyedWork work = each.context.work;
            for (int i = 0; i < STARTS_MAX && work.take(nowMillis) instanceof ObjectKey key; i++) {
                each.counts.reconciles.increment();
                var _ = completedFuture(key)
                        .thenCompose(each.reconciler::reconcile)
                        .whenCompleteAsync((_, failure) -> ended(each, key, failure), platform);
            }
            each.counts.waiting = work.waiting();
            dueMillis = Math.min(dueMillis, work.dueMillis());
        }
        metrics.cachedObjects = cache.allKeys().size();
        return Controller.next(Controller.until(dueMillis, nowMillis));
    }

    private void ended(Running each, ObjectKey key, @Nullable Throwable failure) {
        int failures = each.context.work.end(key, failure != null, platform.nowMillis());
        platform.wake();
        if (failure == null) {
            return;
        }
        each.counts.failures.add(WriteFailures.isRace(failure) ? 0 : 1);
        Throwable cause = WriteFailures.cause(failure);
        if (!(cause instanceof ApiStatusException
                || cause instanceof RequestException
                || cause instanceof TimeoutException)) {
            reportDefect(cause);
        } else if (failures == LOGGED_FAILURE) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=reconcile_failed controller={0} object={1} times={2} reason=\"{3}\"",
                    each.name,
                    key.plural() + "/" + key.namespace() + "/" + key.name(),
                    failures,
                    cause.getMessage());
        }
    }

    /// The platform counts and logs what a task throws. The other objects and reconcilers go on.
    private void reportDefect(Throwable defect) {
        platform.execute(() -> {
            throw new IllegalStateException("a reconciler has failed: " + defect, defect);
        });
    }

    @Override
    public void close() {
        metrics.cachedObjects = 0;
        running.forEach(each -> each.counts.waiting = 0);
    }
}
