package io.althing.cli.migrate.live;

import io.althing.api.v1.Migration;
import io.althing.api.v1.MigrationDifferences;
import io.althing.api.v1.MigrationInstances;
import io.althing.api.v1.MigrationProgress;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.migrate.engine.ClusterCalls;
import io.althing.cli.migrate.engine.Ledger;
import io.althing.cli.migrate.engine.Sides;
import io.althing.cli.migrate.engine.Waits;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.kv.Bytes;
import io.althing.client.migration.Migrations;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The command `migrate status`.
final class MigrationStatus extends ClusterCommand {
    /// A follower reports every second. After this time it counts as stopped.
    private static final Duration SILENCE_MAX = Duration.ofSeconds(10);

    private static final Duration REPORT_OVERDUE = Duration.ofSeconds(2);
    private static final Duration POLL = Duration.ofMillis(200);

    static String phase(Migration migration) {
        return Ledger.label(migration.getPhase());
    }

    /// Returns whether the migration copies instances of services, which register on both sides.
    static boolean isOfServices(Migration migration) {
        return migration.getKind().endsWith("-services");
    }

    static boolean isSilent(Migration migration) {
        return migration.getSilenceMillis() > SILENCE_MAX.toMillis();
    }

    /// Returns whether the follower has closed the source, and has not opened either side yet.
    static boolean isClosedOnBothSides(Migration migration) {
        return Sides.isForward(migration.getPhase())
                && !migration.getProgress().getSourceLock().isEmpty();
    }

    /// Returns the reported lag. If the next report is overdue, the time since the last one counts
    /// too, because nothing may have been copied since.
    static long lagMillis(Migration migration) {
        long silenceMillis = migration.getSilenceMillis();
        return migration.getProgress().getLagMillis() + (silenceMillis > REPORT_OVERDUE.toMillis() ? silenceMillis : 0);
    }

    /// Says where clients can write.
    static String writableSide(Migration migration) {
        if (isOfServices(migration)) {
            return "applications register on either side";
        }
        if (isClosedOnBothSides(migration) || migration.getPhase() == Migration.Phase.ROLLING_BACK) {
            return "writes are paused on both sides until a running follower ends this step";
        }
        return "clients write to the " + (Sides.isForward(migration.getPhase()) ? "source" : "cluster");
    }

    /// Waits while a condition holds and the follower makes progress, and returns the migration.
    ///
    /// @param announce is called if there is a wait
    static Migration awaitEndOf(Migrations calls, Migration first, Predicate<Migration> condition, Runnable announce)
            throws IOException {
        Migration migration = first;
        for (boolean isFirst = true;
                condition.test(migration)
                        && !isSilent(migration)
                        && migration.getProgress().getProblem().isEmpty();
                isFirst = false) {
            if (isFirst) {
                announce.run();
            }
            Waits.pause(POLL);
            migration = MoveCommand.select(calls, first.getName());
        }
        return migration;
    }

    @Override
    protected void execute(Althing althing) {
        List<Migration> all = ClusterCalls.of(althing.migrations()).all();
        if (all.isEmpty()) {
            commonOptions.printNote("there is no live migration: `ctl migrate follow` begins one");
        }
        all.forEach(this::print);
    }

    private static List<String> lines(Migration migration, long lagMillis) {
        MigrationProgress progress = migration.getProgress();
        List<String> lines = new ArrayList<>();
        lines.add(migration.getName() + ": " + migration.getKind() + " at " + migration.getSource()
                + (migration.getPrefix().isEmpty() ? "" : ", prefix " + migration.getPrefix()));
        lines.add("  phase: " + phase(migration) + "; " + writableSide(migration));
        lines.add("  lag: " + lagMillis + " ms; items of the last full pass: " + progress.getComparedItems());
        lines.add("  follower: " + migration.getFollower()
                + (isSilent(migration) ? "; WARNING: it has stopped: run `ctl migrate follow`" : ""));
        MigrationInstances instances = progress.getInstances();
        lines.add(
                isOfServices(migration)
                        ? "  instances: " + instances.getOnlyInSource() + " only in the source, "
                                + instances.getOnBothSides() + " on both sides, " + instances.getOnlyInCluster()
                                + " only in the cluster"
                        : "  stand-ins for locks in the source: " + migration.getStandIns());
        if (progress.getComparing()) {
            lines.add("  the follower still looks for writes to the source after the switch");
        }
        if (!progress.getProblem().isEmpty()) {
            ("PROBLEM: " + progress.getProblem()).lines().forEach(line -> lines.add("  " + line));
        }
        lines.add("  differences: "
                + (migration.hasDifferences() ? text(migration.getDifferences()) : "not verified yet"));
        if (progress.getStrayWrites().getCount() > 0) {
            lines.add("  WARNING: writes to the source after the switch: " + text(progress.getStrayWrites()));
        }
        return lines;
    }

    private void print(Migration migration) {
        MigrationProgress progress = migration.getProgress();
        long lagMillis = lagMillis(migration);
        commonOptions.print(
                lines(migration, lagMillis).stream()
                        .map(Bytes::of)
                        .map(EscapedText::escaped)
                        .collect(Collectors.joining("\n")),
                Json.of("name", migration.getName())
                        .with("kind", migration.getKind())
                        .with("source", migration.getSource())
                        .with("prefix", migration.getPrefix())
                        .with("phase", phase(migration))
                        .with("lagMillis", lagMillis)
                        .with("items", progress.getComparedItems())
                        .with("isFollowed", !isSilent(migration))
                        .with("standIns", migration.getStandIns())
                        .with("onlyInSource", progress.getInstances().getOnlyInSource())
                        .with("onBothSides", progress.getInstances().getOnBothSides())
                        .with("onlyInCluster", progress.getInstances().getOnlyInCluster())
                        .with("isStopped", progress.getStopped())
                        .with("problem", progress.getProblem())
                        .with("differences", migration.getDifferences().getCount())
                        .with("strayWrites", progress.getStrayWrites().getCount()));
    }

    private static String text(MigrationDifferences differences) {
        return differences.getCount() + " at " + InstantFormat.of(Instant.ofEpochMilli(differences.getTimeMillis()))
                + differences.getExamplesList().stream()
                        .map(each -> "; " + each)
                        .collect(Collectors.joining());
    }
}
