package io.althing.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.journal.disk.LocalDisk;
import io.althing.node.condition.MemberCondition;
import io.althing.node.environment.Environment;
import io.althing.node.environment.SerialScheduler;
import io.althing.node.metrics.NodeMetrics;
import io.althing.node.recovery.ReplayTrail;
import io.althing.raft.membership.MemberId;
import io.althing.store.Store;
import io.althing.store.command.Command;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.data.WorkBudget;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.EntryTime;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import io.althing.store.module.Workspace;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A command that takes a minute, while a request may take ten seconds.
class ApplyMonitorTest {
    private static final long SECOND = 1_000_000_000L;

    private record Slow(int number, String name, Consumer<WorkBudget> work) implements StateMachineModule {
        @Override
        public ModuleResponse apply(Command.ModuleRequest request, Workspace keys) {
            keys.budget().withoutLimit(() -> work.accept(keys.budget()));
            return new ModuleResponse() {};
        }
    }

    private final Logger logger = Logger.getLogger(ApplyMonitor.class.getName());
    private final List<String> lines = new ArrayList<>();
    private final NodeMetrics metrics = new NodeMetrics(Long.MAX_VALUE);
    private final MemberCondition condition = new MemberCondition();
    private ApplyMonitor monitor;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        logger.setFilter(line -> !lines.add(line.getMessage()));
        var virtual = new VirtualEnvironment(1);
        var run = new VirtualEnvironment.MemberRun();
        SerialScheduler scheduler = virtual.scheduler(run);
        var environment = new Environment(
                virtual::nowNanos,
                virtual::nowMillis,
                virtual.random,
                new LocalDisk(),
                new MemoryDirectory(),
                virtual.network(new MemberId(1), run),
                scheduler,
                scheduler,
                scheduler,
                scheduler,
                scheduler,
                scheduler,
                scheduler::execute,
                (reason, _) -> lines.add(reason),
                metrics,
                condition,
                StateMachineModules.NONE);
        monitor = new ApplyMonitor(environment, new ReplayTrail(new LocalDisk(), directory, 0), 10 * SECOND);
    }

    @AfterEach
    void stopListening() {
        logger.setFilter(null);
    }

    private void applyForAMinute(long stepsPerSecond) {
        var module = new Slow(200, "slow", budget -> {
            for (int second = 0; second < 60; second++) {
                budget.step(stepsPerSecond);
                monitor.tick(second * SECOND);
            }
        });
        try (var store = Store.open(new MemoryDirectory().open(), StateMachineModules.of(module))) {
            var command = new Command.ModuleRequest(200, List.of(), true, Bytes.EMPTY);
            store.apply(1, 1, EntryTime.of(0), List.of(command), monitor);
        }
    }

    @Test
    void aCommandThatMakesProgressIsNotStuck() {
        applyForAMinute(1);
        assertThat(lines).isEmpty();
        assertThat(condition.apply().isStuck).isFalse();
        assertThat(monitor.blockedAt()).isNull();
    }

    @Test
    void aCommandWithoutProgressCanBeSkipped() {
        applyForAMinute(0);
        assertThat(lines).singleElement().asString().contains("event=apply_stuck", "skip-command");
        assertThat(monitor.blockedAt()).isNotNull();
    }

    @Test
    void anEndlessLoopThatChargesStepsCanBeSkipped() {
        applyForAMinute(WorkBudget.STEPS_MAX);
        assertThat(lines).singleElement().asString().contains("event=apply_stuck", "skip-command");
    }
}
