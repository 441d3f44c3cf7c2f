package io.althing.platform.controller;

import static io.althing.platform.Notes.MACHINE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.node.Outcome;
import io.althing.node.environment.Cancellable;
import io.althing.node.environment.SerialScheduler;
import io.althing.platform.Notes;
import io.althing.platform.SoloMember;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.platform.scope.WorkCancelledException;
import io.althing.platform.scope.WorkScope;
import io.althing.store.command.RangeQuery;
import io.althing.store.module.StateMachineModules;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Controllers in virtual time, over a member that applies on a thread of its own.
class ControllerGroupTest {
    private static final long MILLI = 1_000_000;

    private record Task(long atNanos, long number, Runnable action) {}

    private final SoloMember member = new SoloMember(StateMachineModules.of(MACHINE));
    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::atNanos).thenComparingLong(Task::number));
    private final List<String> events = new ArrayList<>();
    private long nowNanos;
    private long lastNumber;
    private CrashGuard crashGuard;

    private final SerialScheduler scheduler = new SerialScheduler() {
        @Override
        public void execute(Runnable task) {
            schedule(0, task);
        }

        @Override
        public Cancellable schedule(long delayNanos, Runnable action) {
            synchronized (tasks) {
                var task = new Task(nowNanos + delayNanos, ++lastNumber, action);
                tasks.add(task);
                return () -> tasks.remove(task);
            }
        }

        @Override
        public void close() {}
    };

    @AfterEach
    void close() {
        member.close();
    }

    private void start(ControllerSpec spec) {
        var environment = new ControllerEnvironment(
                member,
                scheduler,
                () -> nowNanos,
                new SplittableRandom(1),
                Runnable::run,
                _ -> "provided",
                (_, defect) -> events.add("defect " + defect.getMessage()),
                crashGuard);
        ControllerGroup.start(environment, List.of(spec));
    }

    private void startAtLeader(Function<ControllerContext, CompletionStage<Long>> pass) {
        start(ControllerSpec.atLeader("test", context -> {
            context.watch(MACHINE, Notes.NOTES.all().range());
            return new Controller() {
                @Override
                public CompletionStage<Long> reconcile(long nowMillis) {
                    events.add("pass " + nowNanos / MILLI);
                    return pass.apply(context);
                }

                @Override
                public void close() {
                    events.add("close");
                }
            };
        }));
    }

    private static boolean overrun() {
        WorkScope.inherit("").expireAfter(-60_000 * MILLI);
        WorkScope.checkpoint();
        return true;
    }

    @Test
    void aControllerIsCreatedAgainAfterItsScopeHasCancelledAPass() {
        crashGuard = new CrashGuard(member, "test", null, Runnable::run, 0);
        startAtLeader(_ -> {
            if (events.size() == 1) {
                overrun();
            }
            return Controller.next(Controller.IDLE);
        });
        runUntil(5_000);
        assertThat(events).containsExactly("pass 0", "close", "pass 250");
    }

    @Test
    void cancelledWorkOnOneObjectLeavesTheControllerRunning() {
        crashGuard = new CrashGuard(member, "test", null, Runnable::run, 0);
        startAtLeader(context -> {
            assertThatThrownBy(() -> context.workOn("test/a", 1, ControllerGroupTest::overrun))
                    .isInstanceOf(WorkCancelledException.class);
            context.executeApart(
                    "step",
                    () -> assertThatThrownBy(ControllerGroupTest::overrun).isInstanceOf(WorkCancelledException.class));
            return Controller.next(Controller.IDLE);
        });
        runUntil(5_000);
        assertThat(events).containsExactly("pass 0");
    }

    @Test
    void aSimulatedControllerIsNeverCancelled() {
        startAtLeader(_ -> Controller.next(overrun() ? Controller.IDLE : 0));
        runUntil(5_000);
        assertThat(events).containsExactly("pass 0");
    }

    /// Returns the seconds at which a controller with endless work for an owner starts a task.
    private List<Long> startsOfTasks(String owner, long taskMillis, long untilMillis) {
        List<Long> starts = new ArrayList<>();
        startAtLeader(context -> {
            assertThat(context.throttle().isPaused("other")).isFalse();
            if (context.throttle().isPaused(owner)) {
                return Controller.next(Controller.IDLE);
            }
            starts.add(nowNanos / MILLI / 1_000);
            nowNanos += taskMillis * MILLI;
            context.throttle().charge(owner, nowNanos - taskMillis * MILLI);
            return Controller.next(0);
        });
        runUntil(untilMillis);
        return starts;
    }

    @Test
    void aBusyOwnerGetsAQuarterOfTheThreadAfterItsBurst() {
        assertThat(startsOfTasks("shop", 1_000, 15_000)).containsExactly(0L, 1L, 5L, 9L, 13L);
    }

    @Test
    void aFrozenMachineCausesOnlyAShortPause() {
        assertThat(startsOfTasks("shop", 60_000, 70_000)).containsExactly(0L, 63L);
    }

    /// Runs the tasks up to a time, each after the member has answered all earlier requests.
    private void runUntil(long millis) {
        while (true) {
            var idle = new CompletableFuture<Object>();
            member.readLocal(RangeQuery.of(Notes.NOTES.all().range()), idle::complete);
            idle.join();
            Task next;
            synchronized (tasks) {
                boolean isDue = !tasks.isEmpty() && tasks.peek().atNanos <= millis * MILLI;
                next = isDue ? tasks.remove() : null;
                nowNanos = isDue ? Math.max(nowNanos, next.atNanos) : millis * MILLI;
            }
            if (next == null) {
                return;
            }
            next.action.run();
        }
    }

    private void write(Notes.Operation operation) {
        ModuleRequests.send(member, MACHINE.command(operation)).join();
    }

    @Test
    void passesFollowTheStartChangesAndTheRequestedTime() {
        startAtLeader(_ -> Controller.next(events.size() == 2 ? 500 : Controller.IDLE));
        runUntil(50);
        write(new Notes.Write("a", "ann", ""));
        runUntil(5_000);
        assertThat(events).containsExactly("pass 0", "pass 50", "pass 550");
        assertThat(member.confirmed).hasValue(3);
    }

    @Test
    void onlyATimerBeforeTheEarliestWakesItsController() {
        write(new Notes.Write("first", new Notes.Note("ann", ""), 0, 500));
        start(ControllerSpec.atLeader("test", context -> {
            var timers = new EarliestTimer(context, MACHINE, Notes.EXPIRIES);
            return _ -> {
                events.add("due " + context.read(MACHINE, timers::dueMillis));
                return Controller.next(Controller.IDLE);
            };
        }));
        runUntil(1);
        for (long dueMillis : List.of(600L, 500L, 499L, 300L, 400L)) {
            write(new Notes.Write("n" + dueMillis, new Notes.Note("ann", ""), 0, dueMillis));
            runUntil(1);
        }
        assertThat(events).containsExactly("due 500", "due 499", "due 300");
        assertThat(member.store().watches(MACHINE.number()).watcherCount()).isOne();
    }

    @Test
    void changesThatAreWatchedLazilyShareOnePass() {
        start(ControllerSpec.atLeader("test", context -> {
            context.watchLazily(MACHINE, Notes.NOTES.all().range(), 100);
            return _ -> {
                events.add("pass " + nowNanos / MILLI);
                return Controller.next(Controller.IDLE);
            };
        }));
        for (long millis : List.of(50, 60, 140, 400)) {
            runUntil(millis);
            write(new Notes.Write("a", "ann", ""));
        }
        runUntil(5_000);
        assertThat(events).containsExactly("pass 0", "pass 150", "pass 500");
    }

    @Test
    void onlyALeaderKnowsTheHealthOfMembers() {
        member.leaderId = 0;
        start(ControllerSpec.atEveryMember(
                "test",
                context -> _ -> context.health().thenApply(health -> {
                    events.add("alive " + health.isAlive(SoloMember.ID));
                    return Controller.IDLE;
                })));
        runUntil(1_000);
        assertThat(events).isEmpty();
        member.leaderId = SoloMember.ID;
        runUntil(2_000);
        assertThat(events).containsExactly("alive true");
    }

    @Test
    void aLeaderThatNoMajorityConfirmsMakesNoPass() {
        member.trouble = Outcome.Reason.TIMED_OUT;
        startAtLeader(_ -> Controller.next(Controller.IDLE));
        runUntil(1_000);
        assertThat(events).isEmpty();
        member.trouble = null;
        runUntil(2_000);
        assertThat(events).containsExactly("pass 1750");
    }

    @Test
    void theEndOfTheTermClosesTheControllerAndDropsItsTasks() {
        startAtLeader(context -> {
            context.schedule(1_000, () -> events.add("task"));
            return Controller.next(Controller.IDLE);
        });
        runUntil(50);
        member.leaderId = 8;
        write(new Notes.Write("a", "ann", ""));
        runUntil(2_000);
        member.leaderId = SoloMember.ID;
        runUntil(2_500);
        assertThat(events).containsExactly("pass 0", "close", "pass 2100");
    }

    @Test
    void failuresBackOffAndOnlyUnexpectedOnesAreDefects() {
        startAtLeader(context -> switch (events.size()) {
            case 1 -> CompletableFuture.failedFuture(new IOException("refused"));
            case 2 -> context.await(new CompletableFuture<Long>(), 100);
            case 3 -> throw new IllegalStateException("bug");
            default -> Controller.next(Controller.IDLE);
        });
        runUntil(10);
        write(new Notes.Write("a", "ann", "does not shorten the back-off"));
        runUntil(60_000);
        assertThat(events).containsExactly("pass 0", "pass 250", "pass 850", "defect bug", "pass 1850");
    }

    @Test
    void anOperationIsProposedUntilNothingIsDueWithOneConfirmation() {
        for (int i = 1; i <= 5; i++) {
            write(new Notes.Write("n" + i, new Notes.Note("ann", ""), 0, i));
        }
        write(new Notes.Write("later", new Notes.Note("ann", ""), 0, Long.MAX_VALUE / 2));
        start(ControllerSpec.whenDue("expiry", MACHINE, Notes.EXPIRIES, new Notes.Expire()));
        runUntil(1_000);
        assertThat(Notes.NOTES.all().keys(member.store().keys(MACHINE.number()), 10))
                .containsExactly("later");
        assertThat(member.logged).hasValue(6 + 3);
        assertThat(member.confirmed).hasValue(1);
    }

    @Test
    void aChangeDoesNotShortenThePauseAfterAnExpensiveOperation() {
        write(new Notes.Write("first", new Notes.Note("ann", ""), 0, 1));
        start(ControllerSpec.pacedWhenDue("expiry", MACHINE, Notes.EXPIRIES, new Notes.Expire(), _ -> 500_000));
        runUntil(100);
        write(new Notes.Write("second", new Notes.Note("ann", ""), 0, 1));
        runUntil(499);
        assertThat(Notes.NOTES.all().keys(member.store().keys(MACHINE.number()), 10))
                .containsExactly("second");
        runUntil(1_000);
        assertThat(Notes.NOTES.all().keys(member.store().keys(MACHINE.number()), 10))
                .isEmpty();
    }
}
