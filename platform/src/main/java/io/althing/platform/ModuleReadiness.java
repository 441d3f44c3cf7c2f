package io.althing.platform;

import io.althing.node.Member;
import io.althing.node.membership.FeatureGate;
import io.althing.platform.concurrent.Background;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Waits until a new cluster accepts requests to its state machine modules, which hold the state of
/// the features. That happens two or three seconds after all of its members have started.
final class ModuleReadiness {
    /// The longest wait. After it, requests are let through, and fail with an error that names the
    /// missing member.
    private static final long TIMEOUT_SECONDS = 10;

    private static final long CHECK_MILLIS = 50;

    private final Member member;
    private final ScheduledExecutorService timers;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();

    private ModuleReadiness(Member member, ScheduledExecutorService timers) {
        this.member = member;
        this.timers = timers;
    }

    /// Returns a future that completes when the cluster is ready, or after 10 s at the latest. For
    /// a cluster that is not new, it is already complete.
    static CompletableFuture<Void> await(Member member, ScheduledExecutorService timers) {
        var readiness = new ModuleReadiness(member, timers);
        readiness.check();
        return readiness.ready.completeOnTimeout(null, TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private void check() {
        if (!FeatureGate.isPending(member.store().membership())) {
            ready.complete(null);
        } else if (!ready.isDone()) {
            Background.scheduleUnlessStopped(timers, this::check, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}
