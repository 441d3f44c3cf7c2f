package io.althing.simulation.cluster;

import io.althing.journal.disk.Disk;
import io.althing.journal.disk.TrackedDisk;
import io.althing.node.CorruptDataException;
import io.althing.node.DiskFailure;
import io.althing.node.MemberOptions;
import io.althing.node.MemberStartException;
import io.althing.node.condition.MemberCondition;
import io.althing.node.environment.Environment;
import io.althing.node.environment.FatalErrorHandler;
import io.althing.node.maintenance.DiskSpaceMonitor;
import io.althing.node.maintenance.MemberVolumes;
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

/// Simulates one machine of the cluster. Each start runs a new process with the production code of
/// a member. The disk survives restarts.
public final class SimMember {
    /// Thrown by the simulated halt: production code must not continue after it.
    private static final class Halted extends Error {
        private static final long serialVersionUID = 1L;

        Halted(String reason, @Nullable Throwable cause) {
            super(reason, cause);
        }
    }

    /// The conditions that are chosen anew for each start of the process.
    ///
    /// @param clockRate the speed of the process's clock, where 1 is the true speed
    /// @param diskNanos the longest duration of a disk operation
    /// @param controllers whether the process runs the controllers of features
    public record StartConditions(double clockRate, long diskNanos, boolean controllers) {}

    /// Supplies simulated I/O to the production code of a member.
    public interface Provider {
        /// Returns whether the feature's controllers are disabled in this run. Even idle
        /// controllers change the timing of all events, so a new feature should disable them in
        /// runs that do not use it.
        default boolean leavesOut(String feature) {
            return false;
        }

        /// Called after each start of a member, to start further background work in its process.
        default void started(SimMember member, SimProcess process) {}

        /// Returns this provider's implementation of `type` for the member's current process, or
        /// null if it has none.
        <T> @Nullable T provide(Class<T> type, SimMember member);
    }

    public final MemberId id;
    public final SimDisk disk;
    private final SimScheduler scheduler;
    private final SimNetwork network;
    private final IntFunction<MemberOptions> options;
    private final RandomGenerator random;
    private final List<Provider> providers;
    private final ControllerObserver observer;
    private MemoryDirectory home = new MemoryDirectory();
    private @Nullable SimProcess simProcess;
    private @Nullable RunningMember node;
    private int lives;
    private boolean hasStarted;
    private boolean isLeaving;
    private boolean mayStop;
    private boolean hasOldCopy;
    private long wallErrorMillis;

    /// The error that a fault has added to the wall clock.
    long wallJumpMillis;

    /// What is wrong with the disk during a start that must fail; otherwise null.
    private @Nullable String mustRefuse;

    /// The reason why this machine can no longer be started, or null if it is usable.
    private @Nullable String outOfOrder;

    /// Creates a machine that is not running yet.
    ///
    /// @param options returns the member's options for each start of the process; starts are
    ///     numbered from 1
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
        this.observer = new ControllerObserver(simScheduler);
        this.random = simScheduler.randomness().of("member", id.value());
        this.disk = new SimDisk(simScheduler.randomness().of("disk", id.value()));
    }

    public boolean isUp() {
        return node != null;
    }

    public boolean isUnusable() {
        return outOfOrder != null;
    }

    /// Marks the member as being removed, so that it may stop without failing the run.
    void expectRemoval() {
        isLeaving = true;
    }

    /// Reverts [#expectRemoval] after the removal has failed.
    void cancelRemoval() {
        isLeaving = false;
    }

    boolean isRemovalExpected() {
        return isLeaving;
    }

    /// Returns whether the member has started since the last call of this method.
    public boolean takeHasStarted() {
        boolean has = hasStarted;
        hasStarted = false;
        return has;
    }

    /// Returns whether the member is up and has executed a task since the last call of this method.
    public boolean takeHasRun() {
        return simProcess != null && node != null && simProcess.takeHasRun();
    }

    /// Returns the running production member.
    ///
    /// @throws IllegalStateException if the member is down
    public RunningMember member() {
        RunningMember running = node;
        if (running == null) {
            throw new IllegalStateException("member " + id + " is down");
        }
        return running;
    }

    /// Returns the Raft configuration that this member currently uses. The member must be up.
    public Configuration configuration() {
        return member().control().consensus().configuration();
    }

    /// Returns how many times the process has been started, which identifies the current process.
    public int incarnation() {
        return lives;
    }

    /// Lets this new machine continue the count of starts of the machine that it replaces. The
    /// count seeds the random numbers of a process. With the numbers of an earlier process, which a
    /// real member never gets, the member would take that process's log entries for its own.
    public void succeed(SimMember replaced) {
        lives = replaced.lives;
    }

    public void start(StartConditions startConditions) {
        if (isUp() || isUnusable()) {
            return;
        }
        SimProcess next = new SimProcess(scheduler, random, startConditions.clockRate, new ProcessExit());
        simProcess = next;
        lives++;
        wallErrorMillis = scheduler.wallErrorMillis(id.value(), lives);
        Disk mount = disk.mount();
        MemberOptions settings = options.apply(lives);
        var volumes = new MemberVolumes(
                mount, settings.storage().directory(), settings.storage().journalDirectory());
        Environment environment = new Environment(
                next.clock(),
                this::wallMillis,
                scheduler.randomness().of("life " + id, lives),
                disk.isLimited() ? new TrackedDisk(mount, volumes) : mount,
                home,
                network.socket(id, next),
                next.executor(2_000),
                next.diskExecutor(startConditions.diskNanos),
                next.executor(startConditions.diskNanos, scheduler.randomness().of("journal end " + id, lives)),
                next.diskExecutor(20_000),
                next.leaseExecutor(10_000),
                next.diskExecutor(startConditions.diskNanos),
                next.executor(20_000),
                new SimHalt(),
                new NodeMetrics(Long.MAX_VALUE),
                new MemberCondition(),
                Features.stateMachines());
        next.attempt(() -> begin(environment));
        if (isUp() && disk.isLimited()) {
            DiskSpaceMonitor.start(member(), environment.background(), volumes);
        }
        if (isUp() && startConditions.controllers) {
            startControllers(next);
            providers.forEach(provider -> provider.started(this, next));
        }
    }

    /// Runs the background work of all features, on a scheduler for each feature as in a real
    /// member.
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
                        observer::failRun,
                        null);
                ControllerGroup.start(
                        environment,
                        feature.controllers().stream().map(observer::observe).toList());
            }
        }
    }

    /// Returns the simulated time at which the current pass of a controller began, before any
    /// confirmation of leadership.
    public long passBeganNanos(String controller) {
        return observer.beganNanos(controller);
    }

    private void begin(Environment environment) {
        try {
            node = MemberStartup.start(options.apply(lives), environment);
            hasStarted = true;
            note("starts, run " + lives);
            if (mustRefuse != null) {
                throw new AssertionError("member " + id + " starts on " + mustRefuse);
            }
        } catch (MemberStartException e) {
            boolean isTransient = mustRefuse != null || disk.hasFailed() && !disk.isDamaged();
            if (!isTransient && !disk.isDamaged() && !isLeaving) {
                throw new AssertionError("member " + id + " does not start: " + e.getMessage(), e);
            }
            stop("refuses to start: " + e.getMessage());
            if (!isTransient) {
                outOfOrder = e.getMessage();
            }
        }
    }

    /// Returns the simulated implementation of a type from the first provider that has one, or
    /// null.
    public <T> @Nullable T provided(Class<T> type) {
        for (Provider provider : providers) {
            T provided = provider.provide(type, this);
            if (provided != null) {
                return provided;
            }
        }
        return null;
    }

    /// Returns the time of this machine's wall clock, in milliseconds since 1970.
    public long wallMillis() {
        return scheduler.nowMillis() + wallErrorMillis + wallJumpMillis;
    }

    /// Crashes the process at once, even in the middle of a task. The policy selects which unsynced
    /// writes survive.
    public void crash(CrashPolicy policy) {
        stop("crashes, keeping " + policy);
        disk.crash(policy);
        int unflushed = home.unflushedBatches();
        boolean keepsNone = policy == CrashPolicy.NONE || policy == CrashPolicy.PROCESS;
        home.crash(keepsNone || unflushed == 0 ? 0 : random.nextInt(unflushed + 1));
    }

    /// Stops the machine for good.
    public void destroy() {
        outOfOrder = "destroyed";
        stop("is destroyed");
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

    /// Starts the member, and checks that it refuses to start and changes none of its files.
    void requireRefusal(String problem, StartConditions startConditions) {
        List<String> before = disk.fingerprints();
        mustRefuse = problem;
        start(startConditions);
        mustRefuse = null;
        if (!disk.fingerprints().equals(before)) {
            throw new AssertionError("member " + id + " changes its files although it refuses " + problem);
        }
    }

    /// Returns the current process, or null if the member is down.
    @Nullable
    SimProcess process() {
        return simProcess;
    }

    /// Lets the store's current size count on the disk.
    public void chargeStoreToDisk() {
        disk.storeBytes = member().store().size().fileBytes();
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

    /// What a power loss would leave on a machine at one moment.
    public record DiskImage(SimDisk files, MemoryDirectory store) {}

    public DiskImage image() {
        var files = new SimDisk(random);
        files.copyFrom(disk);
        return new DiskImage(files, home.copy());
    }

    /// Puts the disk of a machine that is down back to an image.
    public void load(DiskImage image) {
        disk.copyFrom(image.files);
        home = image.store.copy();
    }

    /// Stops the machine, and puts its disk back to an image, as the revert of a virtual machine does.
    void revert(DiskImage image) {
        crash(CrashPolicy.ALL);
        load(image);
        hasOldCopy = true;
        note("finds an old copy on its disk");
        network.reverted(id);
    }

    /// Returns whether the machine has ever been reverted.
    boolean hasOldCopy() {
        return hasOldCopy;
    }

    /// Lets the member stop with advice for the operator, without failing the run.
    void allowStop() {
        mayStop = true;
    }

    /// Returns the message with which the member has stopped for good, or null if it has not.
    @Nullable
    String stopReason() {
        return outOfOrder;
    }

    /// Returns the options of the member's latest start.
    MemberOptions options() {
        return options.apply(lives);
    }

    /// Returns the stores that full copies have replaced on this machine.
    public List<MemoryDirectory> replacedStores() {
        return home.replaced();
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
                // The member stops because its peers have rejected it.
                outOfOrder = halted.getMessage();
                stop("stops: " + halted.getMessage());
            } else if (disk.hasFailed()
                    && (DiskFailure.isCauseOf(failure) || CorruptDataException.isCauseOf(failure))) {
                // A real member closes its files without another write, and opens them again. For the files, that is
                // the same as a crash of the process.
                crash(CrashPolicy.PROCESS);
            } else {
                throw new AssertionError("member " + id + " failed: " + failure, failure);
            }
        }
    }

    private final class SimHalt implements FatalErrorHandler {
        @Override
        public void halt(String reason, @Nullable Throwable cause) {
            if (mayStop && cause instanceof CorruptDataException) {
                throw new Halted(reason, null);
            }
            throw new Halted(reason, cause == null ? new AssertionError(reason) : cause);
        }

        @Override
        public void contained(String reason, RuntimeException cause) {
            throw cause;
        }

        @Override
        public void rejectedByPeers(String reason) {
            if (!disk.isDamaged() && !isLeaving && !mayStop) {
                throw new AssertionError("member " + id + " is rejected by its peers without a reason: " + reason);
            }
            throw new Halted(reason, null);
        }
    }
}
