package io.althing.cli.migrate.engine;

import io.althing.api.v1.ClaimMigrationRequest;
import io.althing.api.v1.Migration;
import io.althing.api.v1.Migration.Phase;
import io.althing.api.v1.MoveMigrationRequest;
import io.althing.api.v1.ReportMigrationRequest;

/// Explains and records the operator's choice after a migration has stopped because one side has
/// lost data, for example by a restore from a backup. The operator can bring that data back, trust
/// the cluster, or trust the old system.
public final class Stop {
    private static final long MOVE_MILLIS = 60_000;

    /// Which side the operator trusts.
    public enum Keep {
        /// The side that had gone back has its newest data again.
        BOTH,
        CLUSTER,
        SOURCE
    }

    private Stop() {}

    static String explanation(String breach, Migration migration) {
        String resume = "`ctl migrate resume " + migration.getName();
        boolean isForward = Sides.isForward(migration.getPhase());
        return "STOPPED: " + breach + " The follower copies and deletes nothing until you choose:\n"
                + "- Bring the newest data of that side back, or correct its address. Then run " + resume + "`.\n"
                + (isForward ? "" : "- Make the source equal to the cluster: " + resume + " --keep cluster`.\n")
                + "- Make the cluster equal to the source, and let clients write to the source: " + resume
                + " --keep source`.\n"
                + "- Keep the cluster's data, make it writable, and leave the source as it is: `ctl migrate finish "
                + migration.getName() + " --force`.\n"
                + "The follower keeps the items that it replaces for 30 days: see `ctl migrate recover --help`.";
    }

    /// Records the operator's choice. A follower that runs finds its fence changed, and continues.
    ///
    /// @param stopped a record that has just been read
    public static void resume(ClusterCalls calls, Migration stopped, Keep keep) {
        Migration claimed = calls.claim(ClaimMigrationRequest.newBuilder()
                .setName(stopped.getName())
                .setFollower(stopped.getFollower())
                .setSource(stopped.getSource())
                .build());
        var report = ReportMigrationRequest.newBuilder()
                .setName(claimed.getName())
                .setFence(claimed.getFence())
                .setExpectedMark(stopped.getProgress().getMark())
                .setPhase(claimed.getPhase())
                .setProgress(claimed.getProgress());
        if (keep == Keep.SOURCE && !Sides.isForward(claimed.getPhase())) {
            calls.move(MoveMigrationRequest.newBuilder()
                    .setName(claimed.getName())
                    .setMove(Migration.Move.ROLLBACK)
                    .setTimeoutMillis(MOVE_MILLIS)
                    .build());
            calls.report(report.setPhase(Phase.ROLLING_BACK).build());
            report.setPhase(Phase.FOLLOWING);
        }
        var progress = report.getProgressBuilder().clearStopped().clearProblem();
        if (keep != Keep.BOTH) {
            progress.setAcceptsAnyHistory(true)
                    .clearMark()
                    .clearSourcePosition()
                    .clearClusterPosition()
                    .clearStrayWrites();
        }
        calls.report(report.build());
    }
}
