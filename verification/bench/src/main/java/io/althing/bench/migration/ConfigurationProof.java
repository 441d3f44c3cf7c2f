package io.althing.bench.migration;

import com.google.common.util.concurrent.Uninterruptibles;
import io.althing.api.v1.ListMigrationsRequest;
import io.althing.api.v1.Migration;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.testkit.TestCluster;
import io.althing.testkit.migration.MigrationRun;
import io.althing.testkit.migration.MigrationRun.Command;
import io.althing.testkit.migration.WriteLoad;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Moves in from a real Nacos or Apollo and back, under load and with faults, and prints the
/// figures.
final class ConfigurationProof {
    private static final Duration LIMIT = Duration.ofMinutes(30);
    private static final Duration WARM_UP = Duration.ofSeconds(8);
    private static final Duration SAMPLE = Duration.ofSeconds(4);
    private static final Duration OUTAGE = Duration.ofSeconds(1);
    private static final Pattern FIRST_COPY = Pattern.compile("copied or compared \\d+ items in (\\d+) ms");

    private final String kind;
    private final TestCluster cluster;
    private final MigrationRun.Ctl ctl;
    private final Consumer<String> log;
    private final List<String> violations = new ArrayList<>();
    private @Nullable Command follower;

    private ConfigurationProof(String kind, TestCluster cluster, MigrationRun.Ctl ctl, Consumer<String> log) {
        this.kind = kind;
        this.cluster = cluster;
        this.ctl = ctl;
        this.log = log;
    }

    /// Runs the proof.
    ///
    /// @param kind `nacos` or `apollo`
    /// @throws IOException if a write was lost or revived, or if the sides serve different files
    static void run(String kind, int items, int rate, Path program, Path folder, Consumer<String> log)
            throws IOException {
        // Each writer keeps its connections. The default is five for each server.
        System.setProperty("http.maxConnections", "200");
        try (var cluster = MigrationProof.cluster(folder, kind)) {
            MigrationRun.Ctl ctl =
                    words -> MigrationProof.start(program, cluster, folder, MigrationProof.SMALL_HEAP, words);
            new ConfigurationProof(kind, cluster, ctl, log).run(folder, items, rate);
        }
    }

    private void run(Path folder, int items, int rate) throws IOException {
        try (Althing althing = cluster.connect(AlthingOptions.defaults().timeout(Duration.ofMinutes(1)));
                ConfigurationSystem old = kind.equals("nacos")
                        ? new RealNacos(folder, cluster, althing)
                        : new RealApollo(folder, cluster)) {
            log.accept("starting " + kind + " with " + items + " items");
            old.start(items);
            old.createExamples();
            var clients = new ConfigurationLoad(old, items, rate);
            var load = new WriteLoad(clients.client(false), clients.client(true), items, rate);
            try (clients;
                    load) {
                check(old, load);
                moveIn(althing, old, clients, load, items);
                moveBack(althing, old, clients, load);
            }
            awaitFollower(althing);
            // Its own comparison in the background would only slow the checks down.
            Objects.requireNonNull(follower).kill();
            load.check(clients.client(false), "in the source");
            load.check(clients.client(true), "in the cluster");
            violations.addAll(load.violations());
            log.accept("acknowledged writes: " + load.writes());
            log.accept("lost or revived writes, and other violations: " + violations.size());
            violations.stream().limit(10).forEach(log);
            log.accept(
                    MigrationRun.output(ctl.start(List.of("verify", kind)), 0).strip());
        } finally {
            if (follower != null) {
                follower.kill();
            }
        }
        if (!violations.isEmpty()) {
            throw new IOException(
                    "the history is violated: " + violations.stream().limit(10).toList());
        }
    }

    /// Runs `check` while the load warms the source up, and then measures what the source accepts.
    private void check(ConfigurationSystem old, WriteLoad load) throws IOException {
        Command check = ctl.start(List.of("check", kind, "--from", old.address()));
        Uninterruptibles.sleepUninterruptibly(WARM_UP);
        log.accept(MigrationRun.output(check, 0).strip());
        measure(old, load, "the source, without a follower");
    }

    private void moveIn(Althing althing, ConfigurationSystem old, ConfigurationLoad clients, WriteLoad load, int items)
            throws IOException {
        long began = System.nanoTime();
        long before = load.writes();
        Command started = follow(althing, old);
        awaitFollower(althing);
        Matcher first = FIRST_COPY.matcher(started.output());
        log.accept("first copy: " + (first.find() ? items * 1_000L / Long.parseLong(first.group(1)) : 0)
                + " items a second, under " + perSecond(load.writes() - before, began) + " writes a second");
        compareExamples(old);
        for (int i = 0; i < cluster.size(); i++) {
            report(clients.isReadOnly(true) ? "" : "the cluster has accepted a write before the switch");
        }
        faults(althing, old);
        load.awaitWrites(100);
        report(old.notifyClient(false));
        clients.beginAt(measure(old, load, "the source"));
        move(althing, load, "switch");
    }

    private void moveBack(Althing althing, ConfigurationSystem old, ConfigurationLoad clients, WriteLoad load)
            throws IOException {
        clients.adjustRate();
        old.changeExamples();
        compareExamples(old);
        faults(althing, old);
        // The source's servers may need some time to connect to the database again.
        report(
                Polling.isTrueWithin(
                                Duration.ofMinutes(1),
                                () -> ConfigurationSystem.succeeds(() -> clients.isReadOnly(false)))
                        ? ""
                        : "the source is not read-only after the switch");
        report(old.notifyClient(true));
        Uninterruptibles.sleepUninterruptibly(WARM_UP);
        measure(old, load, "the cluster");
        move(althing, load, "rollback");
        report(old.notifyClient(false));
        compareExamples(old);
    }

    private void report(String violation) {
        if (!violation.isEmpty()) {
            log.accept(violation);
            violations.add(violation);
        }
    }

    private void compareExamples(ConfigurationSystem old) throws IOException {
        if (Polling.isTrueWithin(
                Duration.ofSeconds(30),
                Duration.ofMillis(200),
                () -> ConfigurationSystem.succeeds(() -> old.readExamples(true).equals(old.readExamples(false))))) {
            log.accept("both sides serve " + old.readExamples(false));
        } else {
            report("the source serves " + old.readExamples(false) + ", and the cluster " + old.readExamples(true));
        }
    }

    private static long perSecond(long count, long sinceNanos) {
        return count * 1_000_000_000L / (System.nanoTime() - sinceNanos);
    }

    /// Prints and returns the acknowledged writes a second.
    private long measure(ConfigurationSystem old, WriteLoad load, String side) {
        long began = System.nanoTime();
        long before = load.writes();
        Duration cpuTime = old.cpuTime();
        Uninterruptibles.sleepUninterruptibly(SAMPLE);
        long rate = perSecond(load.writes() - before, began);
        log.accept("load on " + side + ": " + rate + " writes a second; " + kind + " and its database use "
                + perSecond(old.cpuTime().minus(cpuTime).toMillis(), began) / 10 + " % of a core");
        return rate;
    }

    private void faults(Althing althing, ConfigurationSystem old) throws IOException {
        log.accept("killing the follower");
        Objects.requireNonNull(follower).kill();
        Uninterruptibles.sleepUninterruptibly(OUTAGE);
        follow(althing, old);
        Uninterruptibles.sleepUninterruptibly(OUTAGE);
        log.accept("killing the leader of the cluster, and the source's database");
        int leader = cluster.leader();
        cluster.kill(leader);
        old.avoidMember(leader);
        old.killDatabase();
        cluster.restart(leader);
        cluster.awaitServing(leader);
        old.avoidMember(-1);
        log.accept("both serve again");
        awaitFollower(althing);
        log.accept("the follower has caught up");
    }

    private void move(Althing althing, WriteLoad load, String command) throws IOException {
        report(migration(althing).getProgress().getStrayWrites().getExamplesList().stream()
                .map(each -> "stray write: " + each)
                .collect(Collectors.joining("; ")));
        load.takeLongestPause();
        log.accept(MigrationRun.output(ctl.start(List.of(command)), 0).strip());
        load.awaitSide(command.equals("switch"));
        log.accept("pause of the " + command + ": " + load.takeLongestPause().toMillis() + " ms");
    }

    private static Migration migration(Althing althing) {
        var all = althing.migrations()
                .list(ListMigrationsRequest.getDefaultInstance())
                .await();
        return all.getMigrationsCount() == 0 ? Migration.getDefaultInstance() : all.getMigrations(0);
    }

    /// Starts a follower, and waits until it has taken over.
    private Command follow(Althing althing, ConfigurationSystem old) throws IOException {
        long fence = migration(althing).getFence();
        Command started = ctl.start(List.of("follow", kind, "--from", old.address()));
        follower = started;
        Polling.isTrueWithin(
                LIMIT,
                Duration.ofMillis(100),
                () -> started.exitCode() >= 0 || migration(althing).getFence() > fence);
        return started;
    }

    /// Waits for a report in which the follower has copied all that was written before this call.
    private void awaitFollower(Althing althing) throws IOException {
        Command running = Objects.requireNonNull(follower);
        long began = System.nanoTime();
        boolean isReady = Polling.isTrueWithin(LIMIT, Duration.ofMillis(200), () -> {
            long passedMillis = (System.nanoTime() - began) / 1_000_000;
            Migration now = migration(althing);
            return running.exitCode() >= 0
                    || now.getPhase() != Migration.Phase.COPYING
                            && now.getProgress().getProblem().isEmpty()
                            && now.getProgress().getLagMillis() + now.getSilenceMillis()
                                    < Math.min(passedMillis - 100, 5_000);
        });
        if (!isReady || running.exitCode() >= 0) {
            throw new IOException("the follower does not catch up: " + running.output());
        }
    }
}
