package io.althing.platform;

import io.althing.node.Member;
import io.althing.node.membership.FeatureGate;
import io.althing.platform.concurrent.Background;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Waits until a new cluster accepts requests to its state machine modules: two or three seconds after
/// all of its members have started.
final class ModuleReadiness {
    /// Then requests get the error that says which member is missing.
    private static final long PATIENCE_SECONDS = 10;

    private static final long CHECK_MILLIS = 50;

    private final Member member;
    private final ScheduledExecutorService timers;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();

    private ModuleReadiness(Member member, ScheduledExecutorService timers) {
        this.member = member;
        this.timers = timers;
    }

    /// Returns what completes then, or after 10 s; at once for a cluster that is not new.
    static CompletableFuture<Void> await(Member member, ScheduledExecutorService timers) {
        var readiness = new ModuleReadiness(member, timers);
        readiness.check();
        return readiness.ready.completeOnTimeout(null, PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    private void check() {
        if (!FeatureGate.isPending(member.store().membership())) {
            ready.complete(null);
        } else if (!ready.isDone()) {
            try {
                Background.schedule(timers, this::check, CHECK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException _) {
                // The member stops.
            }
        }
    }
}
