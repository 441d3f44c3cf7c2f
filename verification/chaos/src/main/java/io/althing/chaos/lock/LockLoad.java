package io.althing.chaos.lock;

import io.althing.chaos.cluster.ChaosCluster;
import io.althing.chaos.cluster.MemberProcess;
import io.althing.chaos.load.AvailabilityProbe;
import io.althing.chaos.load.ClientHistory;
import io.althing.chaos.load.ClientLoad;
import io.althing.chaos.load.Statistic;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.coordination.LockState;
import io.althing.client.coordination.Locks;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// A load of client processes that hold the SDK's locks and write to protected resources, while
/// they are paused and killed. The resources normally check fencing tokens. That can be turned off,
/// to show that updates are then lost.
public final class LockLoad implements ClientLoad {
    private static final long WORK_NANOS = 120_000_000_000L;
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final ChaosCluster chaosCluster;
    private final AvailabilityProbe availabilityProbe;
    private final RegisterServer registerServer;
    private final boolean isFenced;
    private final LockClientReports lockClientReports = new LockClientReports();
    private final RevisionClock revisionClock = new RevisionClock();
    private final LockLogCheck lockLogCheck = new LockLogCheck();
    private final LostUpdateCheck lostUpdateCheck = new LostUpdateCheck();
    private final LockStatistics lockStatistics = new LockStatistics();
    private final LockClientProcesses lockClientProcesses;
    private final Althing althing;
    private long readUpTo = 1;

    /// Creates the load, without starting the client processes.
    ///
    /// @param folder the folder for the logs of the client processes
    /// @param isFenced whether the resources reject stale fencing tokens
    public LockLoad(
            ChaosCluster chaosCluster, AvailabilityProbe availabilityProbe, Path folder, long seed, boolean isFenced)
            throws IOException {
        this.chaosCluster = chaosCluster;
        this.availabilityProbe = availabilityProbe;
        this.isFenced = isFenced;
        this.registerServer = new RegisterServer(isFenced);
        List<String> endpoints = chaosCluster.endpoints();
        this.lockClientProcesses = new LockClientProcesses(
                new LockClient.LaunchArguments(endpoints, registerServer.uri(), 0, isFenced),
                folder,
                lockClientReports,
                revisionClock,
                new SplittableRandom(seed));
        this.althing = Althing.connect(endpoints, AlthingOptions.defaults().lazily());
    }

    @Override
    public void start() {
        availabilityProbe.start();
        revisionClock.start(chaosCluster.members());
        lockClientProcesses.start();
    }

    @Override
    public void resume() {
        availabilityProbe.start();
        lockClientProcesses.resume();
    }

    @Override
    public boolean isPauseDue(long workedNanos) {
        return workedNanos > WORK_NANOS;
    }

    /// Pauses the clients and returns their history. This briefly stops one member, to read the
    /// lock events from its files.
    @Override
    public ClientHistory quiesce() {
        lockClientProcesses.quiesce();
        Polling.await("no lock is held or requested", LIMIT, this::isNothingHeld);
        availabilityProbe.stopAndForget();
        chaosCluster.awaitEqualStates(LIMIT);
        MemberProcess witness = chaosCluster.members().getLast();
        LockEvents lockEvents = read(witness);
        readUpTo = lockEvents.revision();
        return new LockHistory(
                lockLogCheck,
                lockEvents,
                lockClientReports,
                lockClientReports.takeReports(),
                revisionClock.takeObservedTimes(),
                lockClientProcesses.takeFaults(),
                lostUpdateCheck,
                registerServer.takeWrites(),
                lockStatistics);
    }

    private boolean isNothingHeld() {
        Locks locks = althing.locks();
        return Arrays.stream(ContendedResource.values()).allMatch(what -> {
            String name = what.label();
            LockState lockState = (switch (what) {
                        case ELECTION -> locks.election(name).state();
                        case SEMAPHORE -> locks.semaphoreState(name);
                        case FAIR, UNFAIR, LIMITED, READ_WRITE -> locks.lockState(name);
                    })
                    .await();
            return lockState.holdersTotal() == 0 && lockState.waitingTotal() == 0;
        });
    }

    private LockEvents read(MemberProcess witness) {
        witness.stop();
        LockEvents lockEvents = LockEvents.read(witness.directory(), readUpTo);
        witness.start();
        chaosCluster.awaitServing(witness);
        return lockEvents;
    }

    @Override
    public @Nullable Throwable failure() {
        return lockClientProcesses.failure();
    }

    @Override
    public List<Statistic> figures() {
        return lockStatistics.figures(lockLogCheck, lockClientReports, isFenced);
    }

    @Override
    public void close() {
        lockClientProcesses.close();
        revisionClock.close();
        registerServer.close();
        althing.close();
    }
}
