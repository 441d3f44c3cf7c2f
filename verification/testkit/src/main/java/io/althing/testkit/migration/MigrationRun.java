package io.althing.testkit.migration;

import io.althing.api.v1.ListMigrationsRequest;
import io.althing.api.v1.Migration;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One migration under load: the first copy, faults, the switch, faults again, and the rollback. A
/// lock crosses over in both directions.
public final class MigrationRun implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(30);

    /// If a rollback waits for longer than this, the load is reduced, as its message advises.
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private static final int SLOWDOWN = 5;
    private static final int SCANNED_MAX = 30_000;
    private static final int SCANNERS = 8;
    private static final Pattern FIRST_COPY = Pattern.compile("copied or compared (\\d+) items in (\\d+) ms");

    /// A running `ctl` command.
    public interface Command {
        /// Returns its output and its errors so far.
        String output();

        /// Returns its exit code, or -1 while it runs.
        int exitCode();

        /// Ends it without giving it a chance to clean up.
        void kill();
    }

    /// Starts `ctl migrate` with the endpoints of the cluster, and with [OldSystem#SECRET] as the
    /// source's password.
    public interface Ctl {
        Command start(List<String> arguments) throws IOException;
    }

    /// Work that begins when the load has ended, and both sides have all changes.
    public interface AfterLoad {
        void run() throws IOException;
    }

    /// What a run has measured.
    ///
    /// @param violations lost and revived writes, numbers that went back, and locks with two
    ///     holders
    public record Result(
            long itemsPerSecond, Duration switchPause, Duration rollbackPause, long writes, List<String> violations) {}

    private final OldSystem old;
    private final TestCluster cluster;
    private final Ctl ctl;
    private final int items;
    private final Consumer<String> log;
    private final StoreClient source;
    private final StoreClient target;
    private final Althing althing;
    private final List<String> violations = new ArrayList<>();
    private @Nullable Command follower;

    /// Prepares a run.
    ///
    /// @param items a multiple of 100
    public MigrationRun(OldSystem old, TestCluster cluster, Ctl ctl, int items, Consumer<String> log)
            throws IOException {
        this.old = old;
        this.cluster = cluster;
        this.ctl = ctl;
        this.items = items;
        this.log = log;
        this.source = old.connect(false);
        this.target = old.connect(cluster);
        this.althing = cluster.connect(AlthingOptions.defaults().timeout(Duration.ofMinutes(1)));
    }

    /// Fills the source with the items.
    public void fill() throws IOException {
        StoreClient.forEachFolder(items, first -> source.fill(first, first + 100, WriteLoad.FIRST_VALUE));
    }

    /// Starts `check`, `follow` or `verify` with the options for the source.
    public Command start(String command, String... more) throws IOException {
        List<String> prefix = command.equals("verify")
                ? List.of()
                : List.of("--prefix", old.kind() == OldSystem.Kind.ZOOKEEPER ? "/app" : "app/");
        return ctl.start(Stream.of(List.of(command), old.options(), prefix, List.of(more))
                .flatMap(List::stream)
                .toList());
    }

    /// Waits for a command, and returns its output.
    public static String output(Command command, int exitCode) throws IOException {
        Polling.await("the command ends", LIMIT, () -> command.exitCode() >= 0);
        if (command.exitCode() != exitCode) {
            throw new IOException("ctl has exited with " + command.exitCode() + ": " + command.output());
        }
        return command.output();
    }

    /// Returns the record of the migration.
    public Migration migration() {
        return althing
                .migrations()
                .list(ListMigrationsRequest.getDefaultInstance())
                .await()
                .getMigrationsList()
                .stream()
                .filter(each -> each.getName().equals(old.kind().label()))
                .findFirst()
                .orElse(Migration.getDefaultInstance());
    }

    /// Starts a follower, and waits until it has caught up. An earlier follower is left running.
    public Command follow() throws IOException {
        long fence = migration().getFence();
        Command started = start("follow");
        follower = started;
        Polling.await(
                "the follower claims",
                LIMIT,
                () -> started.exitCode() >= 0 || migration().getFence() > fence);
        awaitFollower();
        return started;
    }

    /// Waits for a report in which the follower has copied all that was written before this call.
    public void awaitFollower() throws IOException {
        Command running = Objects.requireNonNull(follower);
        long began = System.nanoTime();
        Polling.isTrueWithin(LIMIT, Duration.ofMillis(100), () -> {
            long passedMillis = (System.nanoTime() - began) / 1_000_000;
            Migration now = migration();
            long ageMillis = now.getProgress().getLagMillis() + now.getSilenceMillis();
            return running.exitCode() >= 0
                    || now.getPhase() != Migration.Phase.COPYING
                            && now.getProgress().getProblem().isEmpty()
                            && ageMillis < Math.min(passedMillis - 100, 15_000);
        });
        if (running.exitCode() >= 0) {
            throw new IOException("the follower has ended: " + running.output());
        }
    }

    /// Runs the migration, and leaves it rolled back with a running follower.
    public Result run(int writesPerSecond) throws IOException {
        return run(writesPerSecond, () -> {});
    }

    /// Works like [#run(int)], and calls `afterLoad` before it checks the history.
    public Result run(int writesPerSecond, AfterLoad afterLoad) throws IOException {
        var load = new WriteLoad(source, target, items, writesPerSecond);
        long rate;
        Duration switchPause;
        Duration rollbackPause;
        // A closed etcd lets only its administrator revoke a lease with keys. Otherwise the lease must expire.
        try (load;
                StoreClient administrator = old.connect(true)) {
            if (cluster.size() > 1) {
                measureScan();
            }
            rate = firstCopy();
            log.accept("first copy: " + rate + " items a second, beside " + load.writes() + " writes");
            faults(load, true);
            useReadOnlyCluster();
            StoreClient.Lock inSource = administrator.lock();
            long token = inSource.tryAcquire();
            switchPause = move(load, true, writesPerSecond);
            StoreClient.Lock inCluster = target.lock();
            handOver(inSource, token, inCluster).end();
            faults(load, false);
            inCluster = target.lock();
            token = inCluster.tryAcquire();
            long inHistory = load.greatestNumber();
            rollbackPause = move(load, false, writesPerSecond);
            if (old.hasHistory(inHistory)) {
                violations.add("a watch could continue in the source, and would keep the cluster's revisions");
            }
            handOver(inCluster, token, source.lock()).end();
        }
        awaitFollower();
        afterLoad.run();
        log.accept("checking both sides against the history of " + load.writes() + " writes");
        load.check(source, "in the source");
        log.accept("the source is checked, with " + load.violations().size() + " violations so far");
        load.check(target, "in the cluster");
        violations.addAll(load.violations());
        return new Result(rate, switchPause, rollbackPause, load.writes(), List.copyOf(violations));
    }

    /// Starts the first follower, and returns how many items a second its first copy has moved.
    private long firstCopy() throws IOException {
        Command started = start("follow");
        follower = started;
        Polling.isTrueWithin(
                LIMIT,
                Duration.ofMillis(100),
                () -> started.exitCode() >= 0
                        || FIRST_COPY.matcher(started.output()).find());
        Matcher first = FIRST_COPY.matcher(started.output());
        if (!first.find()) {
            throw new IOException("the first copy has not ended: " + started.output());
        }
        // Only etcd's follower can continue where it was killed. The others' successors compare all items anyway.
        if (old.kind() == OldSystem.Kind.ETCD) {
            awaitFollower();
        }
        return Long.parseLong(first.group(1)) * 1_000 / Long.parseLong(first.group(2));
    }

    /// Checks that the cluster serves reads and refuses writes. A member has just restarted, so
    /// this also keeps the loading of its classes out of the pause of the switch.
    private void useReadOnlyCluster() throws IOException {
        StoreClient.forEachFolder(cluster.size() > 1 ? Math.min(items, 30_000) : 100, first -> {
            target.folder(first);
            try {
                target.write(first, "refused");
                throw new IllegalStateException("the cluster has accepted a write before the switch");
            } catch (StoreClient.Refused _) {
                // The names are read-only.
            }
        });
    }

    /// Logs how fast the source gives its items to clients that do nothing with them.
    private void measureScan() throws IOException {
        int scanned = Math.min(items, SCANNED_MAX);
        List<StoreClient> clients = new ArrayList<>();
        try {
            while (clients.size() < SCANNERS) {
                clients.add(old.connect(true));
                clients.getLast().scan(0);
            }
            long began = System.nanoTime();
            StoreClient.forEachFolder(
                    scanned, first -> clients.get(first / 100 % SCANNERS).scan(first));
            log.accept("a plain scan of " + scanned + " items under this load, by " + SCANNERS + " clients: "
                    + scanned * 1_000_000_000L / (System.nanoTime() - began) + " items a second");
        } finally {
            clients.forEach(StoreClient::close);
        }
    }

    /// Kills the follower while the load goes on, and then each side's leader if it can be
    /// replaced.
    private void faults(WriteLoad load, boolean compacts) throws IOException {
        log.accept("killing the follower");
        Objects.requireNonNull(follower).kill();
        load.awaitWrites(100);
        if (compacts) {
            old.compact();
        }
        follow();
        log.accept("a new follower has caught up");
        if (cluster.size() > 1) {
            log.accept("killing the leader of " + old.kind().label());
            old.killLeader();
            load.awaitWrites(500);
            log.accept("killing the leader of the cluster");
            int leader = cluster.leader();
            cluster.kill(leader);
            load.awaitWrites(500);
            cluster.restart(leader);
            cluster.awaitServing(leader);
            old.awaitMembers();
            awaitFollower();
        }
    }

    /// Switches or rolls back, and returns for how long no write was acknowledged.
    private Duration move(WriteLoad load, boolean isSwitch, int writesPerSecond) throws IOException {
        // ZooKeeper cannot refuse writes. So its writers are told when to leave it, and when to return.
        boolean isOpen = old.kind() == OldSystem.Kind.ZOOKEEPER;
        long began = System.nanoTime();
        long before = load.writes();
        load.awaitWrites(cluster.size() > 1 ? 4 * writesPerSecond : 1);
        log.accept("the load is " + (load.writes() - before) * 1_000_000_000 / (System.nanoTime() - began)
                + " writes a second");
        load.takeLongestPause();
        load.takeSlowestWrite();
        List<String> arguments = new ArrayList<>(
                List.of(isSwitch ? "switch" : "rollback", old.kind().label(), "--wait", "1200"));
        arguments.addAll(isOpen && isSwitch ? List.of("--when-idle", cluster.size() > 1 ? "500" : "2000") : List.of());
        Command command = ctl.start(arguments);
        if (isOpen) {
            String signal = isSwitch ? "stop its writers now" : "rolled back";
            Polling.isTrueWithin(
                    LIMIT,
                    Duration.ofMillis(10),
                    () -> command.exitCode() >= 0 || command.output().contains(signal));
            load.allowSource(!isSwitch);
        }
        if (!isSwitch && !Polling.isTrueWithin(PATIENCE, () -> command.exitCode() >= 0)) {
            log.accept("MISSED: the rollback has not begun under the full load, which now falls to "
                    + writesPerSecond / SLOWDOWN + " writes a second");
            load.slowDown(SLOWDOWN);
        }
        String output = output(command, 0).strip();
        load.awaitSide(isSwitch);
        Duration pause = load.takeLongestPause();
        log.accept(output + "\nwrites paused for " + pause.toMillis() + " ms, and the slowest write took "
                + load.takeSlowestWrite().toMillis() + " ms");
        return pause;
    }

    /// Checks that `next` gets the lock only after the holder on the other side has ended.
    private StoreClient.Lock handOver(StoreClient.Lock holder, long token, StoreClient.Lock next) throws IOException {
        awaitFollower();
        if (token == 0 || next.tryAcquire() != 0) {
            violations.add(token == 0 ? "a free lock was refused" : "the lock had a holder on each side");
        }
        holder.end();
        var nextToken = new AtomicLong();
        Polling.await("the lock crosses over", Duration.ofMinutes(2), () -> {
            try {
                return nextToken.addAndGet(next.tryAcquire()) != 0;
            } catch (IOException _) {
                return false;
            }
        });
        if (nextToken.get() <= token) {
            violations.add("the lock's token went from " + token + " to " + nextToken);
        }
        return next;
    }

    /// Returns the newest follower.
    public Command follower() {
        return Objects.requireNonNull(follower);
    }

    @Override
    public void close() {
        if (follower != null) {
            follower.kill();
        }
        source.close();
        target.close();
        althing.close();
    }
}
