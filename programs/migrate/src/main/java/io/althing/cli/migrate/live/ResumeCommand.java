package io.althing.cli.migrate.live;

import io.althing.api.v1.Migration;
import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.migrate.engine.ClusterCalls;
import io.althing.cli.migrate.engine.Sides;
import io.althing.cli.migrate.engine.Stop;
import io.althing.client.Althing;

/// The command `migrate resume`.
final class ResumeCommand extends ClusterCommand {
    private final Argument<String> name =
            optionalParameter("NAME", "the migration; not needed if there is only one", "");
    private final Argument<String> side = option(
            "--keep",
            "SIDE",
            "`cluster` or `source`: make the other side equal to this one. Without"
                    + " it, the follower only checks again");

    @Override
    protected void execute(Althing althing) {
        Stop.Keep keep = switch (side.get()) {
            case "" -> Stop.Keep.BOTH;
            case "cluster" -> Stop.Keep.CLUSTER;
            case "source" -> Stop.Keep.SOURCE;
            default -> throw CommandFailure.misused("--keep must be `cluster` or `source`");
        };
        Migration migration = MoveCommand.select(althing.migrations(), name.get());
        if (!migration.getProgress().getStopped()) {
            throw CommandFailure.failed("the migration has not stopped: see `ctl migrate status`");
        }
        if (keep == Stop.Keep.CLUSTER && Sides.isForward(migration.getPhase())) {
            throw CommandFailure.failed("before the switch, nothing is copied to the source: keep the"
                    + " cluster's data with `ctl migrate finish --force`");
        }
        Stop.resume(ClusterCalls.of(althing.migrations()), migration, keep);
        commonOptions.print(
                "asked the follower to resume " + migration.getName() + ": `ctl migrate status` shows whether it could"
                        + (keep == Stop.Keep.SOURCE
                                ? "; WARNING: the source may repeat revisions, so restart all clients,"
                                        + " and reset fencing tokens"
                                : ""),
                "name",
                migration.getName());
    }
}
