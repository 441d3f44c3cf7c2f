package io.althing.cli.migrate.live;

import io.althing.api.v1.BeginMigrationRequest;
import io.althing.api.v1.Migration;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.migrate.engine.ClusterCalls;
import io.althing.cli.migrate.engine.Follower;
import io.althing.cli.migrate.engine.Ledger;
import io.althing.cli.migrate.engine.MigrationSource;
import io.althing.cli.migrate.engine.Transfer;
import io.althing.client.Althing;
import java.io.IOException;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The command `migrate follow`. It begins a migration or takes one over, and runs a [Follower].
final class FollowCommand extends SourceCommand {
    private boolean isReplacing;
    private boolean isOnce;
    private long clusterId;
    private long firstRevision;

    FollowCommand(SourceKind system) {
        super(system, "Copy a running " + system.kind() + " and its changes, until `migrate finish`.");
    }

    @Override
    public void declare(Arguments arguments) {
        super.declare(arguments);
        system.declareForFollower(arguments);
        arguments.flag(
                "--replace",
                "replace or delete what the cluster has under these names; also accept another --from",
                value -> isReplacing = value);
        if (system instanceof SourceSystem) {
            arguments.flag("--once", "end after the first copy, and leave that copy writable", value -> isOnce = value);
        }
    }

    @Override
    void run(Althing althing, @Nullable Migration known) throws IOException {
        if (known == null) {
            system.requireConsent();
        } else if (!known.getSource().equals(address) && !isReplacing) {
            throw CommandFailure.misused("the migration " + name + " is from " + known.getSource()
                    + ": omit --from, or add --replace if the same system has a new address");
        } else if (isOnce && known.getPhase() != Migration.Phase.COPYING) {
            throw CommandFailure.misused("the first copy of the migration " + name + " is complete: omit --once");
        }
        try (SourceKind.Link link = link(althing)) {
            if (known == null) {
                link.requireBeginning(isReplacing);
            }
            Migration migration = known != null
                    ? known.toBuilder().setSource(address).build()
                    : althing.migrations()
                            .begin(BeginMigrationRequest.newBuilder()
                                    .setName(name)
                                    .setKind(system.kind())
                                    .setPrefix(prefix())
                                    .setSource(address)
                                    .build())
                            .await();
            var status = althing.maintenance().status().await();
            clusterId = status.clusterId();
            firstRevision = status.revision();
            var ledger = new Ledger(
                    ClusterCalls.of(althing.migrations()),
                    migration,
                    new FollowerProcess(commonOptions, migration),
                    "pid " + ProcessHandle.current().pid() + ", " + UUID.randomUUID());
            try (Transfer transfer = link.transfer(ledger)) {
                end(new Follower(ledger, transfer).run(isOnce), althing, ledger, transfer);
            }
        }
    }

    private void end(Follower.End end, Althing althing, Ledger ledger, Transfer transfer) throws IOException {
        if (end == Follower.End.INTERRUPTED) {
            return;
        }
        if (end == Follower.End.REPLACED) {
            throw CommandFailure.failed("another follower has taken over, so this one has stopped");
        }
        if (end == Follower.End.COPIED) {
            if (ledger.progress().getStopped()) {
                throw CommandFailure.failed("the migration has stopped: `ctl migrate status` shows your choices");
            }
            FinishCommand.finish(althing.migrations(), name, true);
        } else if (hasLostMigration(althing, ledger)) {
            throw CommandFailure.failed("the cluster has lost the migration " + name
                    + ", because it is empty, restored or another cluster. The source was"
                    + " left as it is, and may have the only copy of the data");
        }
        try {
            transfer.leave();
        } catch (IOException e) {
            throw new IOException(
                    "the migration is finished, but the follower's own items, whose names or marks begin with "
                            + MigrationSource.OWN_NAME + ", remain: " + e.getMessage(),
                    e);
        }
        ledger.surroundings()
                .log("the migration is finished"
                        + (MigrationStatus.isOfServices(ledger.migration()) ? ", and its copies are removed" : ""));
    }

    /// Returns whether the record is gone for another reason than `migrate finish`.
    private boolean hasLostMigration(Althing althing, Ledger ledger) {
        var status = althing.maintenance().status().await();
        return status.clusterId() != clusterId
                || status.revision() < Math.max(firstRevision, ledger.progress().getClusterPosition());
    }
}
