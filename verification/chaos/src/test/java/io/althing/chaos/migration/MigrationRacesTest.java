package io.althing.chaos.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.api.v1.Migration.Move;
import io.althing.api.v1.Migration.Phase;
import org.junit.jupiter.api.Test;

/// Tries an event after each request of the follower in turn.
class MigrationRacesTest {
    private static final int REQUESTS = 30;
    private static final long LEASE = 1;
    private static final String KEY = "a";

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

    @Test
    void aStrayWriteIsKeptAlthoughItsKeyIsBeingCopiedBack() {
        for (int requests = 0; requests < REQUESTS; requests++) {
            var run = copyingBack();
            run.afterRequests(requests)
                    .then(() -> run.source.write(KEY, "stray", 0))
                    .then(() -> run.cluster.write(KEY, "last", 0))
                    .until("the last copy", () -> hasValue(run.source, "last"))
                    .countEvents();
            // If the stray write comes just after the follower has read the key, the old value is kept too.
            assertThat(run.kept).as("after %d requests", requests).containsOnlyOnce("stray");
        }
    }

    @Test
    void theNextFollowerKeepsAStrayWriteThatFollowedACopy() {
        for (int requests = 0; requests < REQUESTS; requests++) {
            var run = copyingBack();
            run.until("the first copy", () -> hasValue(run.source, "first"))
                    .then(() -> run.source.write(KEY, "stray", 0))
                    .afterRequests(3)
                    .then(() -> run.cluster.write(KEY, "last", 0))
                    .afterRequests(requests)
                    .restartFollower()
                    .until("the last copy", () -> hasValue(run.source, "last"))
                    .countEvents();
            assertThat(run.kept).as("after %d requests", requests).contains("stray");
        }
    }

    @Test
    void theFollowerDoesNotKeepItsOwnCopies() {
        var run = copyingBack();
        for (int requests = 0; requests < REQUESTS; requests++) {
            String value = "v" + requests;
            run.afterRequests(requests).then(() -> run.cluster.write(KEY, value, 0));
        }
        run.until("the last copy", () -> hasValue(run.source, "v" + (REQUESTS - 1)))
                .countEvents();
        assertThat(run.kept).isEmpty();
    }

    private static ScriptedMigration copyingBack() {
        var run = new ScriptedMigration();
        return run.then(() -> run.source.write(KEY, "old", 0))
                .ask(Move.SWITCH)
                .until(Phase.SWITCHED)
                .afterRequests(REQUESTS)
                .then(() -> run.cluster.write(KEY, "first", 0));
    }

    private static boolean hasValue(Side side, String value) {
        return side.get(KEY) instanceof Side.Entry entry && value.equals(entry.value());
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
