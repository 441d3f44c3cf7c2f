package io.althing.cli.migrate.engine;

import io.althing.api.v1.ClaimMigrationRequest;
import io.althing.api.v1.Migration;
import io.althing.api.v1.Migration.Phase;
import io.althing.api.v1.MigrationProgress;
import io.althing.api.v1.ReportMigrationRequest;
import java.time.Duration;
import java.util.Locale;

/// Reads and updates the migration's record in the cluster for a [Follower], the process that runs
/// the migration. The record has the phase and the progress, so that a new process can continue if
/// this one ends.
public final class Ledger {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration REPORT = Duration.ofSeconds(1);
    private static final int TEXT_LENGTH_MAX = 2_000;

    final ClusterCalls calls;
    final FollowerHost around;

    private final ClaimMigrationRequest.Builder claim;
    private Migration migration;
    private MigrationProgress.Builder progress = MigrationProgress.newBuilder();
    private long polledNanos;
    private long reportedNanos;

    /// All changes that were acknowledged before this time are copied.
    private long completeNanos;

    /// Creates a ledger whose first claim takes over from any other follower.
    ///
    /// @param migration has the address that this follower uses for the source
    public Ledger(ClusterCalls calls, Migration migration, FollowerHost around, String follower) {
        this.calls = calls;
        this.migration = migration;
        this.around = around;
        this.claim = ClaimMigrationRequest.newBuilder()
                .setName(migration.getName())
                .setFollower(follower)
                .setTakeover(true)
                .setSource(migration.getSource());
        this.polledNanos = around.nanos();
        this.reportedNanos = around.nanos();
        this.completeNanos = around.nanos()
                - Duration.ofMillis(migration.getProgress().getLagMillis() + migration.getSilenceMillis())
                        .toNanos();
    }

    public static String label(Phase phase) {
        return phase.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Returns the record as it was last read.
    public Migration migration() {
        return migration;
    }

    /// Returns what the next report will store.
    public MigrationProgress.Builder progress() {
        return progress;
    }

    public FollowerHost surroundings() {
        return around;
    }

    boolean isForward() {
        return Sides.isForward(migration.getPhase());
    }

    /// Gets a new fence, so that no call with an unknown outcome can take effect later.
    void claim() {
        String problem = progress.getStopped() ? "" : progress.getProblem();
        migration = calls.claim(claim.build());
        claim.setTakeover(false);
        progress = migration.getProgress().toBuilder();
        if (!progress.getStopped()) {
            progress.setProblem(problem);
        }
    }

    /// Notes why the follower makes no progress, and logs a new reason. An empty text ends that.
    public void setProblem(String text) {
        String problem = text.substring(0, Math.min(text.length(), TEXT_LENGTH_MAX));
        if (!progress.getStopped() && !problem.equals(progress.getProblem())) {
            progress.setProblem(problem);
            if (!problem.isEmpty()) {
                around.log("trying again after: " + problem);
            }
        }
    }

    /// Notes that all changes from before a time are copied.
    public void completeAt(long nanos) {
        completeNanos = nanos;
    }

    public void report() {
        report(migration.getPhase(), false);
    }

    public void report(Phase phase) {
        report(phase, false);
    }

    void report(Phase phase, boolean isRefusal) {
        Phase before = migration.getPhase();
        progress.setLagMillis(Duration.ofNanos(around.nanos() - completeNanos).toMillis());
        migration = calls.report(ReportMigrationRequest.newBuilder()
                .setName(migration.getName())
                .setFence(migration.getFence())
                .setExpectedMark(migration.getProgress().getMark())
                .setPhase(phase)
                .setProgress(progress)
                .setRefusal(isRefusal)
                .build());
        reportedNanos = around.nanos();
        polledNanos = reportedNanos;
        if (phase != before) {
            around.log("phase: " + label(phase));
        }
    }

    /// Reports once a second, so that the follower does not look stopped.
    public void heartbeat() {
        if (around.hasPassed(REPORT, reportedNanos)) {
            report();
        }
    }

    /// Looks for a request of the operator. The report fails if the record is no longer this
    /// follower's.
    void poll() {
        if (around.hasPassed(POLL, polledNanos)) {
            polledNanos = around.nanos();
            if (calls.find(migration.getName())
                    .filter(each -> each.getMove() == migration.getMove() && each.getFence() == migration.getFence())
                    .isEmpty()) {
                report();
            }
        }
        heartbeat();
    }
}
