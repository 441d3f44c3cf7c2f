package io.althing.cli.migrate.live;

import io.althing.api.v1.FinishMigrationRequest;
import io.althing.api.v1.Migration;
import io.althing.api.v1.MigrationProgress;
import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.client.Althing;
import io.althing.client.migration.Migrations;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The command `migrate finish`.
final class FinishCommand extends ClusterCommand {
    private final Argument<String> name =
            optionalParameter("NAME", "the migration; not needed if there is only one", "");
    private final Argument<Boolean> isForced = flag(
            "--force", "also before the switch, with stand-ins, or after writes to the source that the cluster lacks");
    private final Argument<Boolean> mayLeaveSourceClosed = flag(
            "--leave-source-closed",
            "with --force: also after an interrupted switch, although nothing will make the source writable again");

    /// Returns why the migration cannot end without `--force`, as far as the follower's last report
    /// shows it; otherwise null.
    static @Nullable String obstacle(Migration migration) {
        long strays = migration.getProgress().getStrayWrites().getCount();
        boolean isOfServices = MigrationStatus.isOfServices(migration);
        if (strays > 0) {
            return isOfServices
                    ? "instances are registered only in the source: move those that `ctl migrate status` names,"
                            + " or give --force"
                    : strays + " items were changed in the source after the switch: `ctl migrate verify` names them;"
                            + " copy them by hand, and give --force";
        }
        // Only a follower that can read the source finds stray writes.
        boolean needsWatching = !isOfServices && migration.getPhase() == Migration.Phase.SWITCHED;
        if (MigrationStatus.isSilent(migration) && (isOfServices || needsWatching)) {
            return "no follower runs that could " + (isOfServices ? "remove the copies" : "find writes to the source")
                    + ": start `ctl migrate follow " + migration.getKind() + "`, or give --force";
        }
        if (needsWatching && migration.getMove() == Migration.Move.ROLLBACK) {
            return "a rollback is waiting: try again when `ctl migrate rollback` has ended";
        }
        return needsWatching
                        && (!migration.getProgress().getProblem().isEmpty()
                                || migration.getProgress().getComparing())
                ? "the follower may have missed writes to the source: solve the problem that `ctl migrate status`"
                        + " shows, or give --force"
                : null;
    }

    /// Returns the end of the command's last line. After a stop, the source may be another one than
    /// the switch has closed.
    static String stateOfSource(MigrationProgress progress) {
        if (progress.getStopped()) {
            return "; the source was left as it is, and may accept writes";
        }
        return progress.getSourceLock().isEmpty() ? "" : "; the source stays read-only";
    }

    @Override
    protected void execute(Althing althing) throws IOException {
        Migration migration = MigrationStatus.awaitEndOf(
                althing.migrations(),
                MoveCommand.select(althing.migrations(), name.get()),
                current -> !isForced.get()
                        && current.getProgress().getComparing()
                        && current.getMove() != Migration.Move.ROLLBACK,
                () -> commonOptions.printNote("waiting until the follower has compared both sides"));
        boolean isOfServices = MigrationStatus.isOfServices(migration);
        if (MigrationStatus.isClosedOnBothSides(migration) && !(isForced.get() && mayLeaveSourceClosed.get())) {
            throw CommandFailure.failed("the source is closed for a switch that has not ended, and only a follower can"
                    + " open it again: run `ctl migrate follow " + migration.getKind() + "`. If the source is gone for"
                    + " good, give --force --leave-source-closed, and risk the loss of its last changes");
        }
        if (!isForced.get() && obstacle(migration) instanceof String obstacle) {
            throw CommandFailure.failed(obstacle);
        }
        Migration last = finish(althing.migrations(), migration.getName(), isForced.get());
        String state = stateOfSource(last.getProgress());
        commonOptions.print(
                "finished " + last.getName()
                        + (isOfServices
                                ? ": the follower removes the copies on both sides"
                                : ": the names are writable here" + state),
                "name",
                last.getName());
    }

    static Migration finish(Migrations calls, String name, boolean isForced) {
        var request = FinishMigrationRequest.newBuilder().setName(name).setForced(isForced);
        return calls.finish(request.build()).await();
    }
}
