package io.althing.node.runtime;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.node.ApplyStep;
import io.althing.node.ClusterHealth;
import io.althing.node.Outcome;
import io.althing.node.SkipResult;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Ensures that each request gets exactly one reply, although the threads of a member that stops
/// drop their waiting tasks. Thread-safe.
final class PendingReplies {
    private final MemberComponents components;

    /// For each open request, the action that reports the stop. The order is fixed for the simulator.
    @GuardedBy("this")
    private final Set<Runnable> open = new LinkedHashSet<>();

    @GuardedBy("this")
    private boolean isStopped;

    PendingReplies(MemberComponents components) {
        this.components = components;
    }

    void health(Consumer<ClusterHealth> reply) {
        start(
                reply,
                this::healthAfterStop,
                once -> components.core.post(() -> components.periodicTasks.health.request(once)));
    }

    /// A member that has stopped knows no leader, and is connected to no member.
    private ClusterHealth healthAfterStop() {
        var members = components.clusterMembership.members().stream()
                .map(each -> new ClusterHealth.MemberHealth(each.id(), !each.isLearner(), false, false, 0, 0));
        return new ClusterHealth(0, components.core.leadership().term(), members.toList());
    }

    void skip(ApplyStep step, boolean ignoresAbsent, Consumer<SkipResult> reply) {
        start(
                reply,
                () -> new SkipResult.Refused("this member has stopped during the request: repeat it"),
                once -> components.core.post(() -> components.periodicTasks.skips.request(step, ignoresAbsent, once)));
    }

    /// Starts a request, unless the member has stopped.
    ///
    /// @param ifStopped supplies the reply if the member stops before the request has a result
    private <T> void start(Consumer<T> reply, Supplier<T> ifStopped, Consumer<Consumer<T>> request) {
        Runnable reportStop = () -> reply.accept(ifStopped.get());
        if (!add(reportStop)) {
            reportStop.run();
            return;
        }
        try {
            request.accept(result -> {
                if (remove(reportStop)) {
                    reply.accept(result);
                }
            });
        } catch (RuntimeException e) {
            remove(reportStop);
            throw e;
        }
    }

    <T> void start(Consumer<Outcome<T>> reply, Consumer<Consumer<Outcome<T>>> request) {
        start(reply, () -> new Outcome.Unavailable<>(Outcome.Reason.STOPPED, false), request);
    }

    private synchronized boolean add(Runnable reportStop) {
        return !isStopped && open.add(reportStop);
    }

    private synchronized boolean remove(Runnable reportStop) {
        return open.remove(reportStop);
    }

    void stop() {
        List<Runnable> unanswered;
        synchronized (this) {
            isStopped = true;
            unanswered = List.copyOf(open);
            open.clear();
        }
        unanswered.forEach(Runnable::run);
    }
}
