package io.althing.feature.registry.service.healthcheck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.althing.feature.registry.service.healthcheck.probe.CheckResult;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.feature.registry.state.model.Health;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CheckScheduleTest {
    /// Runs tasks when the test says so.
    private static final class ManualTimers implements CheckSchedule.Timers {
        private final List<Runnable> tasks = new ArrayList<>();
        private final List<Duration> delays = new ArrayList<>();

        @Override
        public long nanoTime() {
            return 0;
        }

        @Override
        public void schedule(long delayNanos, Runnable task) {
            tasks.add(task);
            delays.add(Duration.ofNanos(delayNanos));
        }

        private void runAll() {
            List<Runnable> due = List.copyOf(tasks);
            tasks.clear();
            delays.clear();
            due.forEach(Runnable::run);
        }
    }

    /// The health of all aliases, and the reports.
    private static final class Registry implements CheckRegistry {
        private final Map<String, Check> checks = new TreeMap<>();
        private final List<String> reports = new ArrayList<>();
        private Health health = Health.PASSING;
        private String output = "a";
        private boolean isClosed;

        @Override
        public Check check(CheckId id) {
            if (isClosed) {
                throw new IllegalStateException("closed");
            }
            return checks.get(id.name());
        }

        @Override
        public String ownerOf(CheckId id) {
            return id.name().startsWith("shop-") ? "shop" : "";
        }

        @Override
        public CheckResult alias(Check check) {
            return new CheckResult(health, output);
        }

        @Override
        public void report(CheckId id, Health reported, String text) {
            reports.add(id.name() + " " + reported + " " + text);
            Check old = checks.get(id.name());
            checks.put(id.name(), new Check(id, "", "", reported, text, "", old.definition()));
        }
    }

    private final ManualTimers timers = new ManualTimers();
    private final Registry registry = new Registry();
    private final CheckSchedule schedule =
            new CheckSchedule(registry, (_, _, _) -> {}, timers, new SplittableRandom(1));

    private void add(String name) {
        var definition = new CheckDefinition(
                CheckKind.ALIAS,
                "n/i",
                Collections.emptySortedMap(),
                Duration.ofSeconds(8),
                Duration.ZERO,
                1,
                1,
                1,
                Duration.ZERO,
                "");
        registry.checks.put(name, new Check(new CheckId("n", name), "", "", Health.CRITICAL, "", "", definition));
    }

    @Test
    void oneCheckBeginsAtOnceAndManyAreSpreadOverTheInterval() {
        add("a");
        schedule.setChecks(registry.checks.values());
        assertThat(timers.delays).allMatch(delay -> delay.toMillis() <= 1);
        for (int i = 0; i < 10_000; i++) {
            add("b" + i);
        }
        schedule.setChecks(registry.checks.values());
        assertThat(timers.delays).hasSize(10_001).allMatch(delay -> delay.toSeconds() < 8);
        assertThat(timers.delays.stream().filter(delay -> delay.toSeconds() == 3))
                .hasSizeBetween(1000, 1500);
    }

    @Test
    void theChecksOfAnotherTeamDoNotDelayAFirstRun() {
        for (int i = 0; i < 10_000; i++) {
            add("shop-" + i);
        }
        schedule.setChecks(registry.checks.values());
        add("a");
        schedule.setChecks(registry.checks.values());

        assertThat(timers.delays.getLast()).isLessThan(Duration.ofMillis(1));
    }

    @Test
    void reportsChangesOfTheHealthAndTheFirstOutput() {
        add("a");
        schedule.setChecks(registry.checks.values());
        timers.runAll();
        registry.output = "b";
        timers.runAll();
        registry.health = Health.CRITICAL;
        timers.runAll();
        timers.runAll();
        assertThat(registry.reports).containsExactly("a PASSING a", "a CRITICAL b");
        assertThat(timers.delays).hasSize(1).allMatch(delay -> delay.toSeconds() >= 7);
    }

    @Test
    void aCheckThatIsRemovedAndRegisteredAgainKeepsRunning() {
        add("a");
        schedule.setChecks(registry.checks.values());
        registry.checks.remove("a");
        timers.runAll();
        add("a");
        schedule.setChecks(registry.checks.values());
        assertThat(timers.tasks).hasSize(1);
    }

    @Test
    void aReadThatFailsDoesNotEndTheCheck() {
        add("a");
        schedule.setChecks(registry.checks.values());
        registry.isClosed = true;
        assertThatIllegalStateException().isThrownBy(timers::runAll);
        registry.isClosed = false;
        timers.runAll();
        assertThat(registry.reports).containsExactly("a PASSING a");
    }

    @Test
    void removedChecksEnd() {
        add("a");
        add("b");
        schedule.setChecks(registry.checks.values());
        registry.checks.remove("a");
        schedule.setChecks(registry.checks.values());
        timers.runAll();
        assertThat(timers.tasks).hasSize(1);
        schedule.close();
        timers.runAll();
        assertThat(timers.tasks).isEmpty();
        assertThat(registry.reports).containsExactly("b PASSING a");
    }

    @Test
    void aChangeOfOneCheckLeavesTheOthersRunning() {
        List.of("kept", "removed").forEach(this::add);
        schedule.setChecks(registry.checks.values());
        add("new");

        var changed = List.of(new CheckId("n", "removed"), new CheckId("n", "new"));
        assertThat(schedule.replaceChecks(changed, List.of(registry.checks.get("new"))))
                .isEqualTo(2);

        timers.runAll();
        assertThat(registry.reports).containsExactly("kept PASSING a", "new PASSING a");
    }
}
