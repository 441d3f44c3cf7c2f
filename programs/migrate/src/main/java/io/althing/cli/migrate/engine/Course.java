package io.althing.cli.migrate.engine;

import io.althing.api.v1.Migration;
import io.althing.api.v1.Migration.Move;
import io.althing.api.v1.Migration.Phase;
import java.time.Duration;

/// The state machine of a [Follower], the process that runs a live migration. It chooses each step
/// from the outcome of the last step, the migration's record and the time. It does no I/O, and
/// reads no clock.
///
/// Only one side accepts the writes of clients at any time. That side is *open*, and the other is
/// *closed*. A *switch* closes the source, which is the old system, and then opens the cluster. A
/// *rollback* closes the cluster, records the new direction, and then opens the source.
///
/// After each failure, the follower first *claims* the migration again, which makes all its earlier
/// calls to the cluster invalid. It then checks the [History] of both sides before it changes
/// anything.
final class Course {
    /// A switch or a rollback that has not copied the last change after this time is given up.
    private static final Duration PAUSE_MAX = Duration.ofSeconds(5);

    /// A round can take longer than the whole pause should, so there are always a few.
    private static final int LAST_ROUNDS_MIN = 3;

    private static final int APPROACHES_MAX = 10;
    private static final int FEW_CHANGES = 200;
    private static final Duration SHORT_ROUND = Duration.ofMillis(500);

    enum Step {
        CLAIM,
        CHECK_HISTORY,
        STOP,
        STAY_STOPPED,
        /// Ends the operator's request, and returns to the phase before it.
        REFUSE,
        /// Opens or closes the source, as the phase demands.
        SETTLE_SOURCE,
        /// Compares all items, and copies those that differ. This is also the first copy.
        CATCH_UP,
        FOLLOW,
        REPORT_FOLLOWING,
        PREPARE_SWITCH,
        /// Copies until little is left, so that the pause of a switch or a rollback is short.
        APPROACH,
        CLOSE_SOURCE,
        CLOSE_CLUSTER,
        COPY_LAST,
        OPEN_CLUSTER,
        RETURN_TO_SOURCE
    }

    private Step step = Step.CLAIM;
    private String reason = "";
    private long stepBeganNanos;
    private long pauseBeganNanos;
    private long writtenNanos;
    private int rounds;
    private int lastChanges;

    Step step() {
        return step;
    }

    /// Returns the explanation for [Step#STOP] or [Step#REFUSE], or why a rollback must wait.
    String reason() {
        return reason;
    }

    void failed() {
        step = Step.CLAIM;
    }

    /// Chooses the step that follows the current one, which has ended with an outcome.
    void advance(Transfer.Outcome outcome, Migration migration, Transfer.Traits traits, long nowNanos) {
        reason = outcome.obstacle();
        Step next = switch (step) {
            case CLAIM ->
                migration.getPhase() == Phase.SWITCHING || migration.getPhase() == Phase.ROLLING_BACK
                        ? refuse("the step was interrupted by a failure, or by a new follower: run the command again")
                        : resume(migration);
            case STOP, STAY_STOPPED, REFUSE, RETURN_TO_SOURCE -> resume(migration);
            case CHECK_HISTORY -> reason.isEmpty() ? Step.SETTLE_SOURCE : Step.STOP;
            case SETTLE_SOURCE -> outcome.isComplete() ? Step.FOLLOW : Step.CATCH_UP;
            case CATCH_UP, REPORT_FOLLOWING, OPEN_CLUSTER -> Step.FOLLOW;
            case FOLLOW -> afterFollowing(outcome, migration);
            case PREPARE_SWITCH -> reason.isEmpty() ? Step.APPROACH : Step.REFUSE;
            case APPROACH -> afterApproach(outcome, migration, traits, nowNanos);
            case CLOSE_SOURCE, CLOSE_CLUSTER -> {
                pauseBeganNanos = nowNanos;
                writtenNanos = nowNanos;
                yield Step.COPY_LAST;
            }
            case COPY_LAST -> afterLastCopy(outcome, migration, traits, nowNanos);
        };
        rounds = next == step ? rounds + 1 : 0;
        lastChanges = next == step ? outcome.changes() : Integer.MAX_VALUE;
        stepBeganNanos = nowNanos;
        step = next;
    }

    private Step refuse(String why) {
        reason = why;
        return Step.REFUSE;
    }

    private Step resume(Migration migration) {
        if (!migration.getProgress().getStopped()) {
            return Step.CHECK_HISTORY;
        }
        return migration.getMove() == Move.STAY ? Step.STAY_STOPPED : refuse("the migration has stopped");
    }

    private static Step afterFollowing(Transfer.Outcome outcome, Migration migration) {
        if (migration.getPhase() == Phase.COPYING) {
            return outcome.isComplete() ? Step.REPORT_FOLLOWING : Step.FOLLOW;
        }
        return switch (migration.getMove()) {
            case SWITCH -> Step.PREPARE_SWITCH;
            case ROLLBACK -> Step.APPROACH;
            case STAY, UNRECOGNIZED -> Step.FOLLOW;
        };
    }

    private Step afterApproach(Transfer.Outcome outcome, Migration migration, Transfer.Traits traits, long nowNanos) {
        if (migration.getMove() == Move.STAY) {
            return Step.FOLLOW;
        }
        if (migration.getMove() == Move.ROLLBACK && outcome.behind() > MigrationSource.ADVANCE_MAX) {
            reason = "the rollback waits until the source's revision, zxid or index has reached the cluster's: it is "
                    + outcome.behind() + " behind; to end the wait sooner, reduce or stop the clients' writes";
            return Step.APPROACH;
        }
        boolean isShrinking = outcome.changes() >= FEW_CHANGES && outcome.changes() < lastChanges;
        if (isShrinking && rounds < APPROACHES_MAX
                || traits.isSlow() && nowNanos - stepBeganNanos >= SHORT_ROUND.toNanos()) {
            return Step.APPROACH;
        }
        return migration.getMove() == Move.SWITCH ? Step.CLOSE_SOURCE : Step.CLOSE_CLUSTER;
    }

    private Step afterLastCopy(Transfer.Outcome outcome, Migration migration, Transfer.Traits traits, long nowNanos) {
        boolean isSwitch = Sides.isForward(migration.getPhase());
        if (migration.getMove() == Move.STAY) {
            return refuse("the request has expired");
        }
        long quietNanos = Math.max(
                Duration.ofMillis(traits.isClosable() ? migration.getIdleMillis() : 0)
                        .toNanos(),
                traits.settleTime().toNanos());
        // Only a round that began after the quiet time shows that there was no write in that time.
        boolean isQuiet = outcome.changes() == 0 && stepBeganNanos - writtenNanos >= quietNanos;
        writtenNanos = outcome.changes() > 0 ? nowNanos : writtenNanos;
        if (outcome.isComplete() && (isQuiet || !isSwitch)) {
            return isSwitch ? Step.OPEN_CLUSTER : Step.RETURN_TO_SOURCE;
        }
        if (migration.getIdleMillis() > 0
                || rounds < LAST_ROUNDS_MIN
                || nowNanos - pauseBeganNanos < PAUSE_MAX.toNanos()) {
            return Step.COPY_LAST;
        }
        return refuse(
                isSwitch
                        ? "the source's last change was not found within " + PAUSE_MAX.toSeconds()
                                + " s: stop the clients that write as its administrator, or try again with fewer writes"
                        : "the source has not accepted the last changes: see `ctl migrate verify`");
    }
}
