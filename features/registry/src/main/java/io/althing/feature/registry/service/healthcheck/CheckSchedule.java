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

/// Runs checks again and again, and reports what has changed. Any thread.
public final class CheckSchedule implements AutoCloseable {
    private static final Duration INTERVAL_MIN = Duration.ofSeconds(1);

    /// Each check more adds this time to the one in which the first runs are spread, so that one check
    /// begins at once, and 10,000 within 10 s.
    private static final long SPREAD_NANOS = 1_000_000;

    /// Output often contains a time or a counter. It must not cause a log entry after each run.
    private static final long OUTPUT_INTERVAL_NANOS = Duration.ofMinutes(5).toNanos();

    private final CheckRegistry registry;
    private final CheckProbes probes;
    private final Timers timers;
    private final RandomGenerator random;

    @GuardedBy("this")
    private final Map<CheckId, Repetition> repetitions = new HashMap<>();

    /// The time of a schedule: that of a controller, or that of an agent.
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

    /// Runs these checks from now on, and no others. Those that had the same definition before keep
    /// their times and counts.
    public synchronized void setChecks(Collection<Check> checks) {
        Map<CheckId, Repetition> before = new HashMap<>(repetitions);
        repetitions.clear();
        for (Check check : checks) {
            Repetition known = before.get(check.id());
            if (known != null && !known.isEnded && known.definition.equals(check.definition())) {
                before.remove(check.id());
                repetitions.put(check.id(), known);
            } else {
                var repetition = new Repetition(check);
                repetitions.put(check.id(), repetition);
                repetition.begin(checks.size() * SPREAD_NANOS);
            }
        }
        before.values().forEach(each -> each.isEnded = true);
    }

    @Override
    public void close() {
        setChecks(List.of());
    }

    /// One check. Its steps follow each other, so only the end needs care.
    private final class Repetition {
        private final CheckId id;
        private final CheckDefinition definition;
        private final long intervalNanos;
        private final HealthCounts counts = new HealthCounts();
        private long dueNanos;
        private long outputNanos = timers.nanoTime();
        private volatile boolean isEnded;

        private Repetition(Check check) {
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

        /// A step fails while a member installs a snapshot. That must not end the check.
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
                probes.run(definition, result -> attempt(() -> end(result)));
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
            // Runs that took longer than the interval are not made up for.
            dueNanos += intervalNanos * Math.max(1, Math.ceilDiv(now - dueNanos, intervalNanos));
            schedule();
        }
    }
}
