package io.althing.server;

import io.althing.journal.JournalWriteError;
import io.althing.node.CorruptDataException;
import io.althing.node.DiskFailure;
import io.althing.node.Member;
import io.althing.node.MemberStartException;
import io.althing.node.condition.DiskState;
import io.althing.node.environment.Environment;
import io.althing.node.environment.FatalErrorHandler;
import io.althing.server.bootstrap.DiskProbe;
import io.althing.server.config.ServerConfig;
import io.althing.server.listener.WithdrawalListener;
import io.althing.store.engine.EngineClosedException;
import io.althing.store.engine.EngineFailure;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Runs a member, and keeps the process alive while the member's disk is full, has failed or hangs.
///
/// The member then *withdraws*: it closes its connections and files, and only health checks are
/// served. When the disk works again, the member starts as it does after a crash. Nothing in memory
/// is kept, because after a failed write it is unknown what the disk holds.
///
/// One thread calls [#start] and then [#run]. The other methods are thread-safe.
final class MemberSupervisor implements AutoCloseable {
    static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /// The pause before a start doubles with each failure, up to this limit.
    private static final Duration PAUSE_MAX = Duration.ofSeconds(30);

    /// After the member has run this long, the pause begins again with its shortest value.
    private static final Duration STABLE_AFTER = Duration.ofMinutes(5);

    /// If closing the files takes longer, `/livez` fails, so that the process is restarted.
    private static final Duration ABANDON_MAX = Duration.ofMinutes(2);

    private final ServerConfig config;
    private final FatalErrorHandler processHalt;
    private final UnaryOperator<Environment> change;
    private final Consumer<AlthingServer> onStart;
    private final Duration checkInterval;
    private final DiskProbe probe;
    private final CountDownLatch closed = new CountDownLatch(1);

    /// The running server. The thread that takes it from here must stop it.
    private final AtomicReference<@Nullable AlthingServer> running = new AtomicReference<>();

    private volatile DiskState state = DiskState.OK;
    private volatile @Nullable Long abandonBeganNanos;
    private MemberRun memberRun = new MemberRun();
    private List<Member.MemberView> members = List.of();
    private Duration pause;

    /// Creates the supervisor.
    ///
    /// @param checkInterval the time between two checks of the disk, and the shortest pause before
    ///     a start
    /// @param processHalt handles all fatal errors except those of the disk
    /// @param change lets tests modify the environment of each start
    /// @param onStart is called after each successful start
    MemberSupervisor(
            ServerConfig config,
            Duration checkInterval,
            FatalErrorHandler processHalt,
            UnaryOperator<Environment> change,
            Consumer<AlthingServer> onStart) {
        this.config = config;
        this.checkInterval = checkInterval;
        this.pause = checkInterval;
        this.processHalt = processHalt;
        this.change = change;
        this.onStart = onStart;
        this.probe = new DiskProbe(config);
    }

    /// Starts the member for the first time. If the member has run before and its disk is now too
    /// full, this method returns, and [#run] waits for space.
    ///
    /// @throws MemberStartException for all other problems, because they may be mistakes in the
    ///     settings that the operator must see at once
    void start() throws MemberStartException {
        try {
            startMember(config.recovery().isForceNewCluster());
        } catch (MemberStartException | EngineFailure | JournalWriteError | UncheckedIOException e) {
            if (config.recovery().isForceNewCluster()
                    || !DiskFailure.isCauseOf(e)
                    || !probe.hasIdentity()
                    || !probe.isFull()) {
                throw e;
            }
            failed(e);
        }
    }

    /// Supervises the member until [#close] is called.
    ///
    /// @throws MemberStartException if the member cannot start again, and the disk is not the
    ///     reason
    void run() throws MemberStartException, InterruptedException {
        while (!isClosed()) {
            AlthingServer server = running.get();
            if (server == null) {
                awaitDisk(null);
                restart();
            } else if (mustWithdraw(server) && running.compareAndSet(server, null)) {
                withdraw(server);
                restart();
            }
        }
    }

    /// Waits briefly for a failure of the disk, and then checks the member's own diagnosis.
    private boolean mustWithdraw(AlthingServer server) throws InterruptedException {
        return memberRun.ended.await(checkInterval.toMillis(), TimeUnit.MILLISECONDS)
                || server.member().condition().disk().state.mustWithdraw();
    }

    private void withdraw(AlthingServer server) throws InterruptedException {
        memberRun.ended.countDown();
        if (System.nanoTime() - memberRun.beganNanos >= STABLE_AFTER.toNanos()) {
            pause = checkInterval;
        }
        DiskState diagnosis = server.member().condition().disk().state;
        // After a failed write, the others may be just as full. The member must then return to apply the deletions.
        members = diagnosis == DiskState.FULL ? server.member().members() : List.of();
        try {
            server.disconnect();
            if (memberRun.failure.get() instanceof Throwable failure) {
                failed(failure);
            } else {
                // The member has already logged this state.
                state = diagnosis.mustWithdraw() ? diagnosis : DiskState.FAILED;
            }
            awaitDisk(server);
        } catch (RuntimeException | Error e) {
            processHalt.halt("the member cannot withdraw after a problem with its disk: " + e, e);
            throw e;
        }
    }

    /// Serves health checks until the member may start again, or until [#close] is called.
    ///
    /// @param disconnected the server whose files must be closed first; null if there is none
    private void awaitDisk(@Nullable AlthingServer disconnected) throws InterruptedException {
        if (isClosed() && disconnected == null) {
            return;
        }
        try (var _ = WithdrawalListener.open(config, () -> state, this::isAlive)) {
            if (disconnected != null) {
                abandonBeganNanos = System.nanoTime();
                disconnected.abandon();
                abandonBeganNanos = null;
            }
            for (Duration wait = pause; !closed.await(wait.toMillis(), TimeUnit.MILLISECONDS); wait = checkInterval) {
                DiskProbe.Result result = probe.check(members);
                if (result.state() == DiskState.OK) {
                    break;
                }
                if (result.state() != state) {
                    state = result.state();
                    state.log(result.cause());
                }
            }
        }
        pause = Duration.ofMillis(Math.min(2 * pause.toMillis(), PAUSE_MAX.toMillis()));
    }

    private boolean isAlive() {
        Long beganNanos = abandonBeganNanos;
        return beganNanos == null || System.nanoTime() - beganNanos < ABANDON_MAX.toNanos();
    }

    private void restart() throws MemberStartException {
        if (isClosed()) {
            return;
        }
        log().log(
                        System.Logger.Level.INFO,
                        "event=disk_retry note=\"a test write has succeeded; the member starts again\"");
        try {
            startMember(false);
        } catch (MemberStartException | EngineFailure | JournalWriteError | UncheckedIOException e) {
            if (!DiskFailure.isCauseOf(e)) {
                throw e;
            }
            failed(e);
        }
    }

    private void startMember(boolean forcesNewCluster) throws MemberStartException {
        memberRun = new MemberRun();
        AlthingServer server = AlthingServer.start(config, forcesNewCluster, memberRun, change);
        running.set(server);
        onStart.accept(server);
        if (isClosed()) {
            close();
        }
    }

    private void failed(Throwable failure) {
        state = probe.isFull() ? DiskState.FULL : DiskState.FAILED;
        state.log(String.valueOf(failure.getMessage()));
    }

    /// Empties the caches and write buffers of the store, if the member is running.
    void releaseMemory() {
        try {
            if (running.get() instanceof AlthingServer server) {
                server.member().store().releaseMemory();
            }
        } catch (EngineClosedException | EngineFailure e) {
            // A closed store holds no memory. After a failed flush, the next write fails and the member withdraws.
            log().log(System.Logger.Level.DEBUG, "the store has not released its memory", e);
        }
    }

    /// Returns the member's Raft term, or 0 while it is not running.
    long term() {
        AlthingServer server = running.get();
        return server == null ? 0 : server.member().status().term();
    }

    /// Looks up the logger only when it is needed, because this class is loaded before the log is
    /// configured.
    private static System.Logger log() {
        return System.getLogger(MemberSupervisor.class.getName());
    }

    private boolean isClosed() {
        return closed.getCount() == 0;
    }

    /// Stops the member gracefully if it is running, and makes [#run] return. Returns false if it
    /// was not running; another thread may then still be closing or opening its files.
    boolean stop() {
        closed.countDown();
        AlthingServer server = running.getAndSet(null);
        if (server != null) {
            server.close();
        }
        return server != null;
    }

    @Override
    public void close() {
        stop();
    }

    /// Receives the fatal errors of one run of the member, from its start until it withdraws.
    private final class MemberRun implements FatalErrorHandler {
        final long beganNanos = System.nanoTime();
        final CountDownLatch ended = new CountDownLatch(1);
        final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

        @Override
        public void halt(String reason, @Nullable Throwable cause) {
            if (ended.getCount() == 0 && !CorruptDataException.isCauseOf(cause)) {
                // Other threads often fail too before the member has withdrawn.
                log().log(System.Logger.Level.DEBUG, reason, cause);
            } else if (DiskFailure.isCauseOf(cause) && !isClosed()) {
                failure.compareAndSet(null, cause);
                ended.countDown();
            } else {
                processHalt.halt(reason, cause);
            }
        }

        @Override
        public void contained(String reason, RuntimeException cause) {
            processHalt.contained(reason, cause);
        }

        @Override
        public void rejectedByPeers(String reason) {
            processHalt.rejectedByPeers(reason);
        }

        @Override
        public void removed(String reason) {
            if (config.initialCluster().membersFile() == null) {
                processHalt.removed(reason);
            } else {
                // systemd restarts a member that has halted, but not one that was rejected.
                processHalt.halt("this member was removed; after a restart, it waits to join again", null);
            }
        }
    }
}
