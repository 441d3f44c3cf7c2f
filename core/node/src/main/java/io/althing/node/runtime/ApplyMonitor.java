package io.althing.node.runtime;

import io.althing.node.ApplyStep;
import io.althing.node.DiskFailure;
import io.althing.node.condition.ApplyHealth;
import io.althing.node.environment.Environment;
import io.althing.node.metrics.LogThrottle;
import io.althing.node.recovery.ReplayTrail;
import io.althing.node.recovery.SkipMarks;
import io.althing.node.request.CommandBatch;
import io.althing.store.module.ApplySupervisor;
import io.althing.store.module.StateMachineModule;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Tracks which command, or part of a command (a *step*), the apply thread is working on. It logs
/// advice for the operator if a step throws an exception, stops the member, or makes no progress.
/// [#tick] and [#blockedAt] run on the core thread, and all other methods run on the apply thread.
final class ApplyMonitor implements ApplySupervisor {
    private static final System.Logger LOG = System.getLogger(ApplyMonitor.class.getName());
    private static final int FRAMES_MAX = 12;

    /// The most time that one periodic check adds to the measured duration of a command, so that a
    /// pause of the whole process does not make the command look stuck.
    private static final long TICK_NANOS_MAX = 1_000_000_000L;

    private final Environment environment;
    private final ApplyHealth health;
    private final ReplayTrail trail;
    private final long stuckAfterNanos;
    private final LogThrottle throttle = new LogThrottle();

    /// Identifies what the apply thread is working on: a new object for each command or other task,
    /// or null while it is idle.
    private final AtomicReference<@Nullable Object> work = new AtomicReference<>();

    /// The step that has killed this member repeatedly, and that it must not try again.
    final @Nullable ApplyStep fatal;

    /// Whether the store has a change of users or roles that readers do not see yet.
    volatile boolean hasUnpublishedUsers;

    /// Whether the current command has made progress since the previous periodic check.
    private volatile boolean hasAdvanced;

    private volatile @Nullable ApplyStep endOfLease;
    private ApplyStep command = new ApplyStep(0, 0, 0, 0, 0);
    private List<ByteBuffer> encoded = List.of();
    private BitSet followers = new BitSet();
    private @Nullable Throwable thrown;
    private ApplyStep thrownIn = command;

    // The value of [#work] at the previous periodic check. Used on the core thread only.
    private @Nullable Object seenWork;
    private @Nullable ApplyStep seenEndOfLease;
    private @Nullable ApplyStep stuckAt;
    private long seenAtNanos;

    /// How long the same work has made no progress.
    private long busyNanos;

    ApplyMonitor(Environment environment, ReplayTrail trail, long stuckAfterNanos) {
        this.environment = environment;
        this.health = environment.condition().apply();
        this.trail = trail;
        this.fatal = trail.fatal();
        this.stuckAfterNanos = stuckAfterNanos;
        if (trail.unfinished() instanceof ApplyStep step) {
            LOG.log(
                    Level.WARNING,
                    "event=apply_interrupted " + placeOf(step) + " note=\"the last run ended while it applied this"
                            + " command; the member tries it again, and logs event=apply_held if that keeps"
                            + " happening\"");
            trail.ended();
        }
    }

    /// Notes whether the apply thread waits before the [#fatal] step.
    void holds(boolean isHeld) {
        if (isHeld == health.isHeld) {
            return;
        }
        health.isHeld = isHeld;
        if (isHeld && fatal != null) {
            advise("apply_held", fatal, "this command has killed the member repeatedly, so it is not applied again");
        }
    }

    /// Returns the step at which this member is held or stuck, or null. Called on the core thread.
    @Nullable
    ApplyStep blockedAt() {
        return health.isHeld ? fatal : stuckAt;
    }

    void entryBegins(long index, CommandBatch batch) {
        command = new ApplyStep(index, 0, batch.check(), 0, 0);
        encoded = batch.commands();
        followers = batch.followers();
    }

    @Override
    public String protocolOf(int position) {
        return SkipMarks.protocolOf(encoded.get(position));
    }

    @Override
    public boolean followsPrevious(int position) {
        return followers.get(position);
    }

    @Override
    public void commandBegins(int position) {
        command = new ApplyStep(command.index(), position, command.check(), 0, 0);
        work.setRelease(command);
        trail.begins(command);
    }

    @Override
    public void commandAdvances() {
        // Reading the field is much cheaper than writing it.
        if (!hasAdvanced) {
            hasAdvanced = true;
        }
    }

    @Override
    public void leaseEnds(StateMachineModule module, long lease, Runnable handler) {
        ApplyStep step = command.endOfLease(module.number(), lease);
        if (SkipMarks.has(encoded.get(step.position()), step.module(), lease)) {
            skipped(step);
            return;
        }
        ApplyStep outer = endOfLease;
        endOfLease = step;
        trail.begins(step);
        try {
            handler.run();
        } catch (RuntimeException | Error e) {
            thrownIn(step, e);
            throw e;
        } finally {
            endOfLease = outer;
            trail.begins(outer == null ? command : outer);
        }
    }

    void commandSkipped(int position) {
        skipped(new ApplyStep(command.index(), position, command.check(), 0, 0));
    }

    private void skipped(ApplyStep step) {
        count();
        LOG.log(Level.WARNING, "event=command_skipped " + placeOf(step) + " command=" + step);
    }

    /// Notes that the apply thread starts a task that is not a command, such as publishing or
    /// maintenance.
    void otherWorkBegins() {
        work.setRelease(new Object());
    }

    void workEnded() {
        work.setRelease(null);
        encoded = List.of();
        trail.ended();
    }

    /// Logs which step has thrown the exception that is about to stop the member.
    void halts(Throwable failure) {
        thrownIn(command, failure);
        // After a failure of the disk, the operator must not skip the command.
        if (!DiskFailure.isCauseOf(failure)) {
            advise("apply_halted", thrownIn, "this command stops the member");
        }
        // Let the next start count an overflow of the stack or the heap. Other failures, such as those of
        // the disk or of a missing plug-in, are not the fault of the command.
        if (failure instanceof StackOverflowError || failure instanceof OutOfMemoryError) {
            trail.begins(thrownIn);
        } else {
            workEnded();
        }
    }

    /// Remembers the step in which an exception was first seen, which is the innermost one.
    private void thrownIn(ApplyStep step, Throwable failure) {
        if (!failure.equals(thrown)) {
            thrown = failure;
            thrownIn = step;
        }
    }

    @Override
    public void failed(String step, RuntimeException failure) {
        count();
        String trace = traceOf(failure);
        int leftOut = throttle.admit(step + trace, environment.monotonicClock().nanoTime());
        if (leftOut >= 0) {
            LOG.log(
                    Level.ERROR,
                    "event=apply_failed " + placeOf(command) + " step=\"" + step + "\" left_out=" + leftOut
                            + " exception=\"" + trace + "\" note=\"a defect in Althing or a plug-in; the changes of"
                            + " this step were taken back, and the member goes on; report this line\"");
        }
        environment.fatalErrorHandler().contained(step + " failed at index " + command.index(), failure);
    }

    private void count() {
        health.lastFailureIndex = command.index();
        health.failures.incrementAndGet();
    }

    /// Formats a short stack trace without the exceptions' messages, because they may contain keys,
    /// values or passwords.
    private static String traceOf(Throwable failure) {
        String own = Arrays.stream(failure.getStackTrace())
                .limit(FRAMES_MAX)
                .map(frame -> " at " + frame)
                .collect(Collectors.joining("", failure.getClass().getName(), ""));
        return failure.getCause() == null ? own : own + " caused by " + traceOf(failure.getCause());
    }

    void tick(long nowNanos) {
        Object current = work.get();
        ApplyStep lease = endOfLease;
        boolean isAdvancing = hasAdvanced;
        hasAdvanced = false;
        busyNanos = current != null && current.equals(seenWork) && !isAdvancing
                ? busyNanos + Math.min(nowNanos - seenAtNanos, TICK_NANOS_MAX)
                : 0;
        boolean isStuck = busyNanos >= stuckAfterNanos;
        if (isStuck && !health.isStuck) {
            if (current instanceof ApplyStep step) {
                stuckAt = lease != null && lease.equals(seenEndOfLease) ? lease : step;
                advise("apply_stuck", stuckAt, "this command makes no progress");
            } else {
                LOG.log(Level.ERROR, "event=apply_stuck note=\"a write to the store does not end; check the disk\"");
            }
        } else if (!isStuck && health.isStuck) {
            stuckAt = null;
            LOG.log(Level.WARNING, "event=apply_continues note=\"the slow step has gone on; do not skip the command\"");
        }
        health.isStuck = isStuck;
        seenWork = current;
        seenEndOfLease = lease;
        seenAtNanos = nowNanos;
    }

    private static void advise(String event, ApplyStep step, String what) {
        LOG.log(
                Level.ERROR,
                "event=" + event + " " + placeOf(step) + " note=\"" + what + "; if the members stay blocked at"
                        + " it, run ctl skip-command " + step + " which loses only "
                        + (step.module() == 0 ? "this command" : "what one feature does at the end of one lease")
                        + " (docs/operate/troubleshooting.md)\"");
    }

    private static String placeOf(ApplyStep step) {
        return "index=" + step.index() + " position=" + step.position();
    }
}
