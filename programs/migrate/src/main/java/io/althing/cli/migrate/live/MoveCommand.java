package io.althing.cli.migrate.live;

import io.althing.api.v1.Migration;
import io.althing.api.v1.MoveMigrationRequest;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.migrate.engine.ClusterCalls;
import io.althing.cli.migrate.engine.Sides;
import io.althing.cli.migrate.engine.Waits;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.migration.Migrations;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// The commands `migrate switch` and `migrate rollback`. They store a request in the migration's
/// record, and wait for the result. The running `migrate follow` does the work, because only that
/// process has the old system's credentials, and knows which changes are not copied yet.
final class MoveCommand extends ClusterCommand {
    private static final Duration POLL = Duration.ofMillis(25);
    private static final Duration POLL_WHILE_DELAYED = Duration.ofMillis(200);
    private static final Duration BETWEEN_NOTES = Duration.ofSeconds(5);

    private final boolean isSwitch;
    private String name = "";
    private int waitSeconds = 300;
    private int idleMillis;

    /// The last reason for a delay that the follower has reported; empty if there was none.
    private String problem = "";

    MoveCommand(boolean isSwitch) {
        this.isSwitch = isSwitch;
    }

    @Override
    public void declare(Arguments arguments) {
        super.declare(arguments);
        if (isSwitch) {
            arguments.name("switch", "Close the source for writes, copy its last change, and open the names here.");
            arguments.option(
                    "--when-idle",
                    "MILLIS",
                    "switch when the source has had no write for so long; needed if it cannot be made read-only",
                    int.class,
                    value -> idleMillis = value);
        } else {
            arguments.name("rollback", "Close the names here, copy the last change back, and open the source again.");
        }
        arguments
                .parameter("NAME", "the migration; not needed if there is only one", value -> name = value)
                .arity("0..1");
        arguments.option(
                "--wait",
                "SECONDS",
                "give up after this time; 300 by default",
                int.class,
                value -> waitSeconds = value);
    }

    /// Returns the migration with a name, or the only one if the name is empty.
    static Migration select(Migrations calls, String name) {
        List<Migration> all = ClusterCalls.of(calls).all().stream()
                .filter(each -> name.isEmpty() || each.getName().equals(name))
                .toList();
        if (all.size() != 1) {
            throw CommandFailure.failed(
                    (all.isEmpty() ? "there is no such migration" : "there are several migrations, so name one")
                            + ": see `ctl migrate status`");
        }
        return all.getFirst();
    }

    @Override
    protected void execute(Althing althing) throws IOException {
        Migrations calls = althing.migrations();
        Migration before = select(calls, name);
        requireRunning(before);
        if (MigrationStatus.isSilent(before)) {
            throw CommandFailure.failed("no follower runs: start `ctl migrate follow " + before.getKind() + "` first");
        }
        problem = before.getProgress().getProblem();
        long began = System.nanoTime();
        var request = MoveMigrationRequest.newBuilder().setName(before.getName());
        calls.move(request.clone()
                        .setMove(isSwitch ? Migration.Move.SWITCH : Migration.Move.ROLLBACK)
                        .setTimeoutMillis(waitSeconds * 1_000L)
                        .setIdleMillis(idleMillis)
                        .build())
                .await();
        boolean isInTime = await(calls, before.getName(), began);
        Migration after = isInTime
                ? select(calls, before.getName())
                : calls.move(request.build()).await();
        requireRunning(after);
        String outcome = after.getProgress().getOutcome();
        if (MigrationStatus.isClosedOnBothSides(after)) {
            throw CommandFailure.failed(
                    "the follower has not made the source writable again: see `ctl migrate status`, and keep a"
                            + " follower running");
        }
        if (MigrationStatus.isOfServices(after)) {
            printForServices(after, isInTime);
            return;
        }
        if (Sides.isForward(after.getPhase()) == isSwitch) {
            throw CommandFailure.failed((isInTime
                            ? outcome
                            : "the follower was not ready after " + waitSeconds + " s"
                                    + (idleMillis > 0 ? ", or the writes have not ended" : "")
                                    + "; its last report is " + after.getSilenceMillis() / 1_000 + " s old"
                                    + (problem.isEmpty() ? "" : "; its last problem: " + problem))
                    + "; clients still write to the " + (isSwitch ? "source" : "cluster"));
        }
        commonOptions.print(
                (isSwitch
                                ? "switched: clients now write to the cluster; "
                                : "rolled back: clients now write to the source; ")
                        + outcome,
                Json.of("phase", MigrationStatus.phase(after)).with("outcome", outcome));
    }

    private void requireRunning(Migration migration) {
        if (migration.getProgress().getStopped()) {
            migration.getProgress().getProblem().lines().forEach(commonOptions::printNote);
            throw CommandFailure.failed(
                    "the migration has stopped, and waits for your choice; " + MigrationStatus.writableSide(migration));
        }
    }

    private void printForServices(Migration after, boolean isInTime) {
        String outcome = after.getProgress().getOutcome();
        if (Sides.isForward(after.getPhase()) == isSwitch) {
            throw CommandFailure.failed(
                    isInTime
                            ? outcome
                            : "the follower was not ready after " + waitSeconds + " s: see `ctl migrate status`");
        }
        String done = isSwitch
                ? "switched: the cluster has all instances; "
                : "rolled back: applications may return to the source; ";
        commonOptions.print(
                done + outcome, Json.of("phase", MigrationStatus.phase(after)).with("outcome", outcome));
    }

    /// Returns whether the follower has done or refused the move before the request expired.
    ///
    /// @param beganNanos a time before the request was sent
    private boolean await(Migrations calls, String migration, long beganNanos) throws IOException {
        boolean hasAnnounced = idleMillis == 0;
        Duration limit = Duration.ofSeconds(waitSeconds);
        String noted = "";
        for (long notedNanos = beganNanos; !Waits.hasPassed(limit, beganNanos); Waits.pause(POLL)) {
            Migration current = select(calls, migration);
            requireRunning(current);
            if (current.getMove() == Migration.Move.STAY && !MigrationStatus.isClosedOnBothSides(current)) {
                // An expired request looks like one that the follower has refused.
                return !Waits.hasPassed(limit, beganNanos);
            }
            String reported = current.getProgress().getProblem();
            if (!reported.isEmpty()) {
                problem = reported;
                Waits.pause(POLL_WHILE_DELAYED);
            }
            if (!reported.isEmpty()
                    && !reported.equals(noted)
                    && (noted.isEmpty() || Waits.hasPassed(BETWEEN_NOTES, notedNanos))) {
                noted = reported;
                notedNanos = System.nanoTime();
                commonOptions.printNote(reported);
            }
            if (current.getPhase() == Migration.Phase.SWITCHING && !hasAnnounced) {
                hasAnnounced = true;
                commonOptions.printNote("waiting until the source is idle: stop its writers now");
            }
        }
        return false;
    }
}
