package io.althing.simulation.cluster;

import io.althing.node.MemberOptions;
import io.althing.node.MemberStartException;
import io.althing.node.environment.Environment;
import io.althing.node.environment.FatalErrorHandler;
import io.althing.node.metrics.NodeMetrics;
import io.althing.node.runtime.MemberStartup;
import io.althing.node.runtime.RunningMember;
import io.althing.platform.controller.ControllerEnvironment;
import io.althing.platform.controller.ControllerGroup;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.Features;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import io.althing.simulation.run.TraceListener.TraceKind;
import io.althing.store.engine.MemoryDirectory;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One machine of the cluster. Its disk stays; each start runs a new process with the production
/// code of a member.
public final class SimMember {
    /// Thrown by the simulated halt: production code must not continue after it.
    private static final class Halted extends Error {
        private static final long serialVersionUID = 1L;

        Halted(String reason, @Nullable Throwable cause) {
            super(reason, cause);
        }
    }

    /// What differs between two runs of the process.
    ///
    /// @param clockRate how fast its clock runs
    /// @param diskNanos the longest duration of a disk operation
    /// @param controllers whether it runs the controllers of features
    public record StartConditions(double clockRate, long diskNanos, boolean controllers) {}

    /// Supplies simulated I/O to the production code of a member.
    public interface Provider {
        /// Returns whether this run does without the controllers of a feature. Even idle ones shift all events,
        /// so a new feature leaves them out of the runs that do not use it.
        default boolean leavesOut(String feature) {
            return false;
        }

        /// Returns its implementation of a type for the current run of a member's process, or null.
        <T> @Nullable T provide(Class<T> type, SimMember member);
    }

    public final MemberId id;
    public final SimDisk disk;
    private final SimScheduler scheduler;
    private final SimNetwork network;
    private final IntFunction<MemberOptions> options;
    private final RandomGenerator random;
    private final List<Provider> providers;
    private final PassTimes passTimes;
    private MemoryDirectory home = new MemoryDirectory();
    private @Nullable SimProcess simProcess;
    private @Nullable RunningMember node;
    private int lives;
    private boolean isOnForeignDisk;
    private boolean hasStarted;
    private boolean isLeaving;
    private long wallErrorMillis;

    /// What a fault has added to the wall clock.
    long wallJumpMillis;

    /// Why this machine is not usable any more, or null. A cluster survives the loss of a minority.
    private @Nullable String outOfOrder;

    /// @param options of each run, from 1 on
    public SimMember(
            SimScheduler simScheduler,
            SimNetwork network,
            List<Provider> providers,
            MemberId id,
            IntFunction<MemberOptions> options) {
        this.providers = providers;
        this.scheduler = simScheduler;
        this.network = network;
        this.options = options;
        this.id = id;
        this.passTimes = new PassTimes(simScheduler);
        this.random = simScheduler.randomness().of("member", id.value());
        this.disk = new SimDisk(simScheduler.randomness().of("disk", id.value()));
    }

    public boolean isUp() {
        return node != null;
    }

    public boolean isUnusable() {
        return outOfOrder != null;
    }

    /// Lets the member end when it finds itself removed.
    void expectRemoval() {
        isLeaving = true;
    }

    /// Called when the removal has failed.
    void cancelRemoval() {
        isLeaving = false;
    }

    boolean isRemovalExpected() {
        return isLeaving;
    }

    /// Whether it has started since the last call.
    public boolean takeHasStarted() {
        boolean has = hasStarted;
        hasStarted = false;
        return has;
    }

    /// Whether it is up and has executed anything since the last call.
    public boolean takeHasRun() {
        return simProcess != null && node != null && simProcess.takeHasRun();
    }

    /// @throws IllegalStateException if it is down
    public RunningMember member() {
        RunningMember running = node;
        if (running == null) {
            throw new IllegalStateException("member " + id + " is down");
        }
        return running;
    }

    /// The configuration in force on this member, which must be up.
    public Configuration configuration() {
        return member().control().consensus().configuration();
    }

    /// The number of this run of its process.
    public int incarnation() {
        return lives;
    }

    public void start(StartConditions startConditions) {
        if (isUp() || isUnusable()) {
            return;
        }
        SimProcess next = new SimProcess(scheduler, random, startConditions.clockRate, new ProcessExit());
        simProcess = next;
        lives++;
        wallErrorMillis = scheduler.wallErrorMillis(id.value(), lives);
        Environment environment = new Environment(
                next.clock(),
                this::wallMillis,
                scheduler.randomness().of("life " + id, lives),
                disk.mount(),
                home,
                network.socket(id, next),
                next.executor(2_000),
                next.diskExecutor(startConditions.diskNanos),
                next.diskExecutor(20_000),
                next.leaseExecutor(10_000),
                next.diskExecutor(startConditions.diskNanos),
                next.executor(20_000),
                new SimHalt(),
                new NodeMetrics(Long.MAX_VALUE),
                Features.stateMachines());
        next.attempt(() -> begin(environment));
        if (isUp() && startConditions.controllers) {
            startControllers(next);
        }
    }

    /// Runs the background work of all features, on a scheduler for each feature as in a real member.
    private void startControllers(SimProcess process) {
        for (Feature feature : Features.installed()) {
            if (!feature.controllers().isEmpty()
                    && providers.stream().noneMatch(each -> each.leavesOut(feature.name()))) {
                var environment = new ControllerEnvironment(
                        member(),
                        process.executor(20_000),
                        process.clock(),
                        scheduler.randomness().of("controllers of " + feature.name() + " at " + id, lives),
                        process.executor(2_000_000),
                        type -> Objects.requireNonNull(provided(type), () -> "no workload provides " + type),
                        this::failRun);
                ControllerGroup.start(
                        environment,
                        feature.controllers().stream().map(passTimes::observe).toList());
            }
        }
    }

    /// Returns the simulated time at which the current pass of a controller began, before any confirmation
    /// of leadership.
    public long passBeganNanos(String controller) {
        return passTimes.beganNanos(controller);
    }

    /// Throws in an event of its own, because a future would swallow the error here.
    private void failRun(String controller, Throwable defect) {
        scheduler.after(0, () -> {
            throw new AssertionError("controller " + controller + " of member " + id + " failed: " + defect, defect);
        });
    }

    private void begin(Environment environment) {
        try {
            node = MemberStartup.start(options.apply(lives), environment);
            hasStarted = true;
            note("starts, run " + lives);
            if (isOnForeignDisk) {
                throw new AssertionError("member " + id + " starts on another's disk");
            }
        } catch (MemberStartException e) {
            boolean isTransient = isOnForeignDisk || disk.hasFailed() && !disk.isDamaged();
            if (!isTransient && !disk.isDamaged() && !isLeaving) {
                throw new AssertionError("member " + id + " does not start: " + e.getMessage(), e);
            }
            stop("refuses to start: " + e.getMessage());
            if (!isTransient) {
                outOfOrder = e.getMessage();
            }
        }
    }

    /// Returns the simulated implementation of a type from the first provider that has one, or null.
    public <T> @Nullable T provided(Class<T> type) {
        for (Provider provider : providers) {
            T provided = provider.provide(type, this);
            if (provided != null) {
                return provided;
            }
        }
        return null;
    }

    /// The time since 1970 by the clock of this machine.
    public long wallMillis() {
        return scheduler.nowMillis() + wallErrorMillis + wallJumpMillis;
    }

    /// Ends the process in the middle of any task.
    public void crash(CrashPolicy policy) {
        stop("crashes, keeping " + policy);
        disk.crash(policy);
        int unflushed = home.unflushedBatches();
        boolean keepsNone = policy == CrashPolicy.NONE || policy == CrashPolicy.PROCESS;
        home.crash(keepsNone || unflushed == 0 ? 0 : random.nextInt(unflushed + 1));
    }

    private void stop(String how) {
        if (simProcess != null) {
            simProcess.end();
            simProcess = null;
        }
        node = null;
        note(how);
    }

    private void note(String what) {
        scheduler.trace(TraceKind.MEMBER, "m" + id.value(), what);
    }

    /// Starts each member on the other's disk, where it must refuse to serve, then gives back the
    /// right disks. Both members are down before and after.
    void startOnSwappedDisks(SimMember other, StartConditions startConditions) {
        disk.swap(other.disk);
        for (SimMember each : List.of(this, other)) {
            each.isOnForeignDisk = true;
            each.start(startConditions);
            each.isOnForeignDisk = false;
        }
        disk.swap(other.disk);
    }

    void slowDisk(long nanos) {
        if (simProcess != null) {
            simProcess.slowDisk(nanos);
        }
    }

    void slowLeases(long nanos) {
        if (simProcess != null) {
            simProcess.slowLeases(nanos);
        }
    }

    /// Replaces the disk by an empty one.
    public void wipe() {
        disk.wipe();
        home = new MemoryDirectory();
        note("finds its disk empty");
    }

    /// Runs a task on this machine; an exception ends the process.
    public void attempt(Runnable task) {
        if (simProcess != null) {
            simProcess.attempt(task);
        }
    }

    public void pause(long nanos) {
        if (simProcess != null) {
            simProcess.pause(nanos);
        }
    }

    private final class ProcessExit implements SimProcess.ExitHandler {
        @Override
        public void lostPower() {
            crash(CrashPolicy.ofPowerLoss(random));
        }

        @Override
        public void failed(Throwable failure) {
            if (failure instanceof Halted halted && halted.getCause() == null) {
                // The peers have rejected it.
                outOfOrder = halted.getMessage();
                stop("stops: " + halted.getMessage());
            } else if (disk.hasFailed()) {
                // As required: after a failed sync the content of the disk is unknown.
                crash(CrashPolicy.PROCESS);
            } else {
                throw new AssertionError("member " + id + " failed: " + failure, failure);
            }
        }
    }

    private final class SimHalt implements FatalErrorHandler {
        @Override
        public void halt(String reason, @Nullable Throwable cause) {
            throw new Halted(reason, cause == null ? new AssertionError(reason) : cause);
        }

        @Override
        public void contained(String reason, RuntimeException cause) {
            throw cause;
        }

        @Override
        public void rejectedByPeers(String reason) {
            if (!disk.isDamaged() && !isLeaving) {
                throw new AssertionError("member " + id + " is rejected by its peers without a reason: " + reason);
            }
            throw new Halted(reason, null);
        }
    }
}
