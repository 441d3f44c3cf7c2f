package io.althing.agent.node.pod;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.agent.node.api.Wakeups;
import io.althing.agent.node.runtime.RunningContainer;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Supervises one run of a container. It executes the lifecycle hooks and probes, and stops the
/// container when a probe fails or the pod stops.
final class ContainerRun {
    /// The minimum time between SIGTERM and SIGKILL. It applies even if the `preStop` hook has used
    /// up the grace period.
    private static final Duration GRACE_MIN = Duration.ofSeconds(2);

    /// The short interval at which the first startup or readiness probe is retried, so that a
    /// rollout need not wait for a full `periodSeconds`.
    private static final Duration FIRST_PERIOD = Duration.ofMillis(250);

    private final PodSetup setup;
    private final ContainerWorker worker;
    private final JsonNode container;
    private final RunningContainer running;
    private final ContainerActions actions;
    private final long startNanos = System.nanoTime();

    /// The reason why the node stops this run, such as a failed probe; empty if there is none.
    private volatile String failure = "";

    private volatile long failureGraceSeconds;

    ContainerRun(PodSetup setup, ContainerWorker worker, JsonNode container, RunningContainer running) {
        this.setup = setup;
        this.worker = worker;
        this.container = container;
        this.running = running;
        this.actions = new ContainerActions(setup, container, running);
    }

    /// Blocks until the container has ended, and returns its exit code.
    int supervise() {
        var _ = running.exit().thenRun(setup::changed);
        Thread.startVirtualThread(this::start);
        setup.wakeups().await(() -> isOver() || setup.refusal().isPresent() || worker.hasNewImage(), Wakeups.FOREVER);
        if (!isOver() && worker.hasNewImage()) {
            fail(container, "Container " + worker.name() + " definition changed, will be restarted");
        } else if (!isOver()) {
            fail(
                    container,
                    "Stopping container " + worker.name() + ": "
                            + setup.refusal().orElse("it lacked a protection"));
        }
        if (!running.exit().isDone()) {
            worker.state().set("ready", false);
            worker.normal("Killing", failure.isEmpty() ? "Stopping container " + worker.name() : failure);
            stop(System.nanoTime()
                    + Duration.ofSeconds(failure.isEmpty() ? Integer.MAX_VALUE : failureGraceSeconds)
                            .toNanos());
        }
        return running.exit().join();
    }

    /// Returns whether the node has stopped the container because a probe or a hook failed,
    /// because a protection was missing, or because the image has changed.
    boolean hasFailed() {
        return !failure.isEmpty();
    }

    private boolean isOver() {
        return running.exit().isDone() || worker.isStopping() || !failure.isEmpty();
    }

    private void stop(long ownEndNanos) {
        JsonNode hook = container.at("/lifecycle/preStop");
        if (hook.isObject()) {
            Thread thread = Thread.startVirtualThread(() -> actions.run(hook, timeLeft(ownEndNanos))
                    .ifPresent(why -> worker.warning("FailedPreStopHook", "PreStopHook failed: " + why)));
            awaitOrEnd(() -> !thread.isAlive(), ownEndNanos);
        }
        running.terminate();
        setup.wakeups().await(running.exit()::isDone, GRACE_MIN);
        awaitOrEnd(running.exit()::isDone, ownEndNanos);
        if (!running.exit().isDone()) {
            running.kill();
        }
    }

    /// Waits until the condition is true or the grace period is over. It polls, because a second
    /// deletion can shorten the grace period at any time.
    private void awaitOrEnd(BooleanSupplier condition, long ownEndNanos) {
        boolean isMet = false;
        while (!isMet && timeLeft(ownEndNanos).isPositive()) {
            isMet = setup.wakeups().await(condition, Duration.ofMillis(100));
        }
    }

    private Duration timeLeft(long ownEndNanos) {
        return Duration.ofNanos(
                Math.min(ownEndNanos - System.nanoTime(), worker.graceLeft().toNanos()));
    }

    private void start() {
        JsonNode hook = container.at("/lifecycle/postStart");
        Optional<String> problem = hook.isObject() ? actions.run(hook, Wakeups.FOREVER) : Optional.empty();
        if (problem.isPresent() && !isOver()) {
            worker.warning("FailedPostStartHook", "PostStartHook failed: " + problem.get());
            fail(hook, "FailedPostStartHook");
        }
        if (!isOver() && (!container.has("startupProbe") || probe("Startup", true, _ -> {}))) {
            worker.state().set("started", true);
            if (container.has("livenessProbe")) {
                Thread.startVirtualThread(() -> probe("Liveness", false, _ -> {}));
            }
            if (container.has("readinessProbe")) {
                probe("Readiness", false, isReady -> worker.state().set("ready", isReady));
            } else {
                worker.state().set("ready", worker.isLongRunning());
            }
        }
    }

    /// Repeats a probe until the run is over. A failed startup or liveness probe stops the
    /// container; a readiness probe continues after failures.
    ///
    /// @param endsWithSuccess whether to return as soon as the probe has succeeded
    /// @param verdicts receives each result that has reached its success or failure threshold
    /// @return true if `endsWithSuccess` is set and the probe has succeeded
    private boolean probe(String kind, boolean endsWithSuccess, Consumer<Boolean> verdicts) {
        String lowerKind = kind.toLowerCase(Locale.ROOT);
        JsonNode probe = container.path(lowerKind + "Probe");
        Duration period =
                Duration.ofSeconds(Math.max(1, probe.path("periodSeconds").asInt(10)));
        Duration timeout =
                Duration.ofSeconds(Math.max(1, probe.path("timeoutSeconds").asInt(1)));
        Duration pause = Duration.ofSeconds(probe.path("initialDelaySeconds").asInt())
                .minusNanos(System.nanoTime() - startNanos);
        int successes = 0;
        int failures = 0;
        while (!setup.wakeups().await(this::isOver, pause)) {
            pause = period;
            Optional<String> problem = actions.run(probe, timeout);
            if (problem.isPresent() && successes + failures == 0 && !kind.equals("Liveness")) {
                problem = repeatSoon(probe, timeout, period, problem);
                pause = problem.isPresent() ? Duration.ZERO : period;
            }
            if (isOver()) {
                return false;
            }
            successes = problem.isEmpty() ? successes + 1 : 0;
            failures = problem.isEmpty() ? 0 : failures + 1;
            problem.ifPresent(why -> worker.warning("Unhealthy", kind + " probe failed: " + why));
            if (successes >= Math.max(1, probe.path("successThreshold").asInt())) {
                verdicts.accept(true);
                if (endsWithSuccess) {
                    return true;
                }
            } else if (failures >= Math.max(1, probe.path("failureThreshold").asInt(3))) {
                verdicts.accept(false);
                if (!kind.equals("Readiness")) {
                    fail(probe, "Container " + worker.name() + " failed " + lowerKind + " probe, will be restarted");
                }
            }
        }
        return false;
    }

    /// Retries a failed first probe at short intervals, for one period or until it succeeds. All
    /// these attempts count as one probe.
    private Optional<String> repeatSoon(JsonNode probe, Duration timeout, Duration period, Optional<String> first) {
        long endNanos = System.nanoTime() + period.toNanos();
        Optional<String> problem = first;
        while (problem.isPresent()
                && System.nanoTime() - endNanos < 0
                && !setup.wakeups().await(this::isOver, FIRST_PERIOD)) {
            problem = actions.run(probe, timeout);
        }
        return problem;
    }

    private void fail(JsonNode handler, String why) {
        failureGraceSeconds = Math.clamp(
                handler.path("terminationGracePeriodSeconds")
                        .asLong(setup.pod()
                                .at("/spec/terminationGracePeriodSeconds")
                                .asLong(30)),
                0,
                Integer.MAX_VALUE);
        failure = why;
        setup.changed();
    }
}
