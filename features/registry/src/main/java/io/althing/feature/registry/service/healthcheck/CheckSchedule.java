package io.althing.feature.registry.service.healthcheck;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.feature.registry.service.healthcheck.probe.CheckResult;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.feature.registry.state.model.Health;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/// Runs health checks periodically, and reports changes of their results. Thread-safe.
public final class CheckSchedule implements AutoCloseable {
    private static final Duration INTERVAL_MIN = Duration.ofSeconds(1);

    /// The first runs of new checks are spread over a period of this length per check. For example,
    /// a single check starts at once, and 10,000 checks start within 10 s. The checks of other teams
    /// do not count.
    private static final long SPREAD_NANOS = 1_000_000;

    /// The minimum interval between reports in which only the output has changed. Output often
    /// contains a time or a counter, which must not cause a log entry after every run.
    private static final long OUTPUT_INTERVAL_NANOS = Duration.ofMinutes(5).toNanos();

    private final CheckRegistry registry;
    private final CheckProbes probes;
    private final Timers timers;
    private final RandomGenerator random;

    @GuardedBy("this")
    private final Map<CheckId, Repetition> repetitions = new HashMap<>();

    @GuardedBy("this")
    private final Map<String, Integer> countsByOwner = new HashMap<>();

    /// The clock and the timer of a schedule, which a controller or an agent provides.
    public interface Timers {
        long nanoTime();

        /// Runs a short task later, unless the process stops.
        void schedule(long delayNanos, Runnable task);
    }

    public CheckSchedule(CheckRegistry registry, CheckProbes probes, Timers timers, RandomGenerator random) {
        this.registry = registry;
        this.probes = probes;
        this.timers = timers;
        this.random = random;
    }

    /// Replaces the set of checks that are run. A check whose definition has not changed keeps its
    /// schedule and its counts of successes and failures.
    public synchronized void setChecks(Collection<Check> checks) {
        replaceChecks(repetitions.keySet(), checks);
    }

    /// Works like [#setChecks], but leaves the checks alone whose ids are not in `replaced`.
    ///
    /// @return the number of all checks that are run
    synchronized int replaceChecks(Collection<CheckId> replaced, Collection<Check> checks) {
        // Reading the owners can fail, so it comes before any change.
        Map<String, List<Check>> byOwner = checks.stream().collect(Collectors.groupingBy(this::ownerOf));
        Map<CheckId, Repetition> before = new HashMap<>();
        for (CheckId id : List.copyOf(replaced)) {
            if (repetitions.remove(id) instanceof Repetition known) {
                before.put(id, known);
                countsByOwner.computeIfPresent(known.firstOwner, (_, count) -> count == 1 ? null : count - 1);
            }
        }
        for (var own : byOwner.entrySet()) {
            int count = countsByOwner.merge(own.getKey(), own.getValue().size(), Integer::sum);
            for (Check check : own.getValue()) {
                Repetition known = before.get(check.id());
                if (known != null && !known.isEnded && known.definition.equals(check.definition())) {
                    before.remove(check.id());
                    repetitions.put(check.id(), known);
                } else {
                    var repetition = new Repetition(check, own.getKey());
                    repetitions.put(check.id(), repetition);
                    repetition.begin(count * SPREAD_NANOS);
                }
            }
        }
        before.values().forEach(each -> each.isEnded = true);
        return repetitions.size();
    }

    private synchronized String ownerOf(Check check) {
        return repetitions.get(check.id()) instanceof Repetition known
                ? known.firstOwner
                : registry.ownerOf(check.id());
    }

    @Override
    public void close() {
        setChecks(List.of());
    }

    /// The periodic runs of one check. Its steps never overlap, so only `isEnded` is accessed
    /// concurrently.
    private final class Repetition {
        private final CheckId id;
        private final String firstOwner;
        private final CheckDefinition definition;
        private final long intervalNanos;
        private final HealthCounts counts = new HealthCounts();
        private long dueNanos;
        private long outputNanos = timers.nanoTime();
        private volatile boolean isEnded;

        private Repetition(Check check, String owner) {
            this.firstOwner = owner;
            this.id = check.id();
            this.definition = check.definition();
            this.intervalNanos = Math.max(
                    INTERVAL_MIN.toNanos(), check.definition().interval().toNanos());
        }

        private void begin(long spreadNanos) {
            long delay = random.nextLong(Math.min(spreadNanos, intervalNanos));
            dueNanos = timers.nanoTime() + delay;
            schedule();
        }

        private void schedule() {
            timers.schedule(dueNanos - timers.nanoTime(), () -> attempt(this::run));
        }

        /// Runs a step, and schedules the next run even if the step throws. Steps fail while a
        /// member installs a snapshot, and that must not stop the check for good.
        private void attempt(Runnable step) {
            try {
                step.run();
            } catch (RuntimeException e) {
                dueNanos = timers.nanoTime() + intervalNanos;
                schedule();
                throw e;
            }
        }

        private void run() {
            Check check = isEnded ? null : registry.check(id);
            if (check == null) {
                isEnded = true;
            } else if (definition.kind() == CheckKind.ALIAS) {
                end(registry.alias(check));
            } else {
                probes.run(registry.ownerOf(id), definition, result -> attempt(() -> end(result)));
            }
        }

        private void end(CheckResult result) {
            Check check = isEnded ? null : registry.check(id);
            if (check == null) {
                isEnded = true;
                return;
            }
            Health health = counts.count(result.health(), check.health(), definition);
            long now = timers.nanoTime();
            boolean isOutputDue = check.output().isEmpty()
                    || check.output().startsWith(Assignment.NOT_RUN)
                    || now - outputNanos >= OUTPUT_INTERVAL_NANOS;
            if (health != check.health() || isOutputDue && !result.output().equals(check.output())) {
                outputNanos = now;
                registry.report(id, health, result.output());
            }
            // If a run took longer than the interval, skip the runs that were missed.
            dueNanos += intervalNanos * Math.max(1, Math.ceilDiv(now - dueNanos, intervalNanos));
            schedule();
        }
    }
}
