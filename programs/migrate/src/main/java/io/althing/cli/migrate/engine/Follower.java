package io.althing.cli.migrate.engine;

import io.althing.api.v1.Migration;
import io.althing.api.v1.Migration.Phase;
import io.althing.client.error.AlthingException;
import io.althing.client.error.NotFoundException;
import io.althing.client.error.RefusedException;
import java.io.IOException;
import java.time.Duration;

/// The process that carries a migration out. It performs the steps that its [Course] chooses.
public final class Follower {
    private static final Duration IDLE = Duration.ofMillis(50);
    private static final Duration RETRY = Duration.ofMillis(250);

    /// After a round with so many changes, the next one begins at once.
    private static final int MANY_CHANGES = 100;

    /// Why a follower has ended.
    public enum End {
        INTERRUPTED,
        REPLACED,
        /// The cluster no longer has the migration.
        GONE,
        /// The first copy is complete, and no more was wanted.
        COPIED
    }

    private final Ledger ledger;
    private final Transfer transfer;
    private final Course course = new Course();

    public Follower(Ledger ledger, Transfer transfer) {
        this.ledger = ledger;
        this.transfer = transfer;
    }

    /// Follows the migration, and tries again after each failure of either side.
    ///
    /// @param isOnce whether to end after the first phase, or when the migration has stopped
    public End run(boolean isOnce) throws IOException {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                Transfer.Outcome outcome = perform(course.step());
                course.advance(outcome, ledger.migration(), transfer.traits(), ledger.around.nanos());
                if (isOnce
                        && (ledger.migration().getPhase() != Phase.COPYING
                                || ledger.progress().getStopped())) {
                    return End.COPIED;
                }
            } catch (IOException | AlthingException e) {
                if (course.step() == Course.Step.CLAIM && e instanceof NotFoundException) {
                    return End.GONE;
                }
                if (course.step() == Course.Step.CLAIM
                        && e instanceof RefusedException refused
                        && "ABORTED".equals(refused.reason())) {
                    if (ledger.calls.find(ledger.migration().getName()).orElse(null) instanceof Migration current) {
                        transfer.replacedBy(current);
                    }
                    return End.REPLACED;
                }
                recover(e);
            }
        }
        return End.INTERRUPTED;
    }

    private void recover(Exception failure) {
        course.failed();
        transfer.failed(failure);
        if (!Thread.currentThread().isInterrupted() && !(failure instanceof NotFoundException)) {
            ledger.setProblem(String.valueOf(failure.getMessage()));
        }
        try {
            ledger.around.pause(RETRY);
        } catch (IOException _) {
            Thread.currentThread().interrupt();
        }
    }

    private Transfer.Outcome perform(Course.Step step) throws IOException {
        switch (step) {
            case CLAIM -> {
                ledger.claim();
                if (ledger.progress().getStopped()) {
                    ledger.around.log(ledger.progress().getProblem());
                }
            }
            case CHECK_HISTORY -> {
                // Until the feeds are open, it is unknown whether writes to the source were missed.
                ledger.progress().setComparing(!ledger.isForward());
                ledger.report();
                return Transfer.Outcome.of(transfer.checkHistory());
            }
            case STOP -> {
                ledger.progress()
                        .setProblem(Stop.explanation(course.reason(), ledger.migration()))
                        .setStopped(true);
                ledger.report();
                ledger.around.log(ledger.progress().getProblem());
            }
            case STAY_STOPPED -> {
                ledger.around.pause(RETRY);
                ledger.poll();
            }
            case REFUSE -> {
                String problem =
                        ledger.progress().getStopped() ? "" : ledger.progress().getProblem();
                ledger.progress().setOutcome(course.reason() + (problem.isEmpty() ? "" : "; last problem: " + problem));
                Phase phase = ledger.migration().getPhase();
                ledger.report(
                        phase == Phase.COPYING ? phase : ledger.isForward() ? Phase.FOLLOWING : Phase.SWITCHED, true);
            }
            case SETTLE_SOURCE -> {
                return new Transfer.Outcome("", 0, transfer.settleSource(), 0);
            }
            case CATCH_UP -> {
                ledger.report(ledger.isForward() ? Phase.COPYING : Phase.SWITCHED);
                transfer.catchUp();
            }
            case FOLLOW -> {
                return copy(Transfer.Round.ROUTINE);
            }
            case APPROACH -> {
                return copy(Transfer.Round.APPROACH);
            }
            case COPY_LAST -> {
                return copy(Transfer.Round.LAST);
            }
            case REPORT_FOLLOWING -> ledger.report(Phase.FOLLOWING);
            case PREPARE_SWITCH -> {
                return Transfer.Outcome.of(transfer.prepareSwitch());
            }
            case CLOSE_SOURCE -> transfer.closeSource();
            case CLOSE_CLUSTER -> ledger.report(Phase.ROLLING_BACK);
            case OPEN_CLUSTER -> transfer.openCluster();
            case RETURN_TO_SOURCE -> transfer.returnToSource();
        }
        return Transfer.Outcome.DONE;
    }

    private Transfer.Outcome copy(Transfer.Round round) throws IOException {
        Transfer.Outcome outcome = transfer.copy(round);
        ledger.setProblem(course.reason().isEmpty() ? outcome.obstacle() : course.reason());
        if (outcome.changes() < MANY_CHANGES && outcome.behind() == 0 && round != Transfer.Round.APPROACH) {
            ledger.around.pause(round == Transfer.Round.LAST ? IDLE.dividedBy(5) : IDLE);
        }
        ledger.poll();
        return new Transfer.Outcome("", outcome.changes(), outcome.isComplete(), outcome.behind());
    }
}
