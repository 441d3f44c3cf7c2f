package io.althing.chaos.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.api.v1.Migration.Move;
import io.althing.api.v1.Migration.Phase;
import org.junit.jupiter.api.Test;

/// Tries an event after each request of the follower in turn.
class MigrationRacesTest {
    private static final int REQUESTS = 30;
    private static final long LEASE = 1;

    @Test
    void aStandInEndsIfItsHolderEndsDuringASwitch() {
        for (int requests = 0; requests < REQUESTS; requests++) {
            var run = switchingWithAHolderInTheCluster();
            run.afterRequests(requests).then(() -> run.cluster.endLease(LEASE)).until(Phase.SWITCHED);
            assertThatTheLockEnds(run, requests);
        }
    }

    @Test
    void theNextFollowerEndsAStandInWhoseHolderEndedDuringTheSwitch() {
        for (int requests = 0; requests < REQUESTS; requests++) {
            var run = switchingWithAHolderInTheCluster();
            run.then(() -> run.cluster.endLease(LEASE))
                    .until(Phase.SWITCHED)
                    .afterRequests(requests)
                    .restartFollower();
            assertThatTheLockEnds(run, requests);
        }
    }

    @Test
    void aStandInEndsIfItsHolderEndsDuringARollback() {
        for (int requests = 0; requests < REQUESTS; requests++) {
            var run = new ScriptedMigration();
            run.then(() -> run.source.write(Clients.LOCK, "holder", LEASE))
                    .ask(Move.SWITCH)
                    .until(Phase.SWITCHED)
                    .ask(Move.ROLLBACK)
                    .until(Phase.ROLLING_BACK)
                    .afterRequests(requests)
                    .then(() -> run.source.endLease(LEASE));
            assertThatTheLockEnds(run, requests);
        }
    }

    private static ScriptedMigration switchingWithAHolderInTheCluster() {
        var run = new ScriptedMigration();
        return run.ask(Move.SWITCH)
                .until(Phase.SWITCHED)
                .then(() -> run.cluster.write(Clients.LOCK, "holder", LEASE))
                .ask(Move.ROLLBACK)
                .until("an open source", run.source::acceptsWrites)
                .afterRequests(2 * REQUESTS)
                .until(Phase.FOLLOWING)
                .ask(Move.SWITCH)
                .until(Phase.SWITCHING);
    }

    private static void assertThatTheLockEnds(ScriptedMigration run, int requests) {
        run.until(
                        "a free lock, with the event after " + requests + " requests",
                        () -> run.source.get(Clients.LOCK) == null && run.cluster.get(Clients.LOCK) == null)
                .countEvents();
        assertThat(run.cluster.migration().getProgress().getStrayWrites().getCount())
                .isZero();
    }
}
