package io.althing.chaos.migration;

import io.althing.api.v1.Migration.Move;
import io.althing.api.v1.Migration.Phase;
import io.althing.api.v1.MigrationItem;
import io.althing.cli.migrate.engine.Ledger;
import io.althing.cli.migrate.engine.Replication;
import io.althing.cli.migrate.engine.Transfer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/// A simulated migration without random faults. The steps of a script run between the follower's
/// requests, so a test can try an event at each point of a race that few seeds reach.
final class ScriptedMigration extends MigrationWorld {
    private static final long DURATION_MAX_NANOS = 30 * SECOND;

    private record Step(String goal, BooleanSupplier isReached) {}

    final SourceModel source = new SourceModel();

    /// The values that the follower has kept before it replaced them.
    final List<String> kept = new ArrayList<>();

    private final Queue<Step> steps = new ArrayDeque<>();
    private boolean killsFollower;

    ScriptedMigration() {
        super(1);
        hasFaults = false;
        until(Phase.FOLLOWING);
    }

    ScriptedMigration until(String goal, BooleanSupplier isReached) {
        steps.add(new Step(goal, isReached));
        return this;
    }

    ScriptedMigration until(Phase phase) {
        return until("the phase " + phase, () -> cluster.migration().getPhase() == phase);
    }

    ScriptedMigration then(Runnable action) {
        return until("an action", () -> {
            action.run();
            return true;
        });
    }

    ScriptedMigration ask(Move move) {
        return then(() -> move(move, DURATION_MAX_NANOS / MILLI));
    }

    ScriptedMigration afterRequests(int count) {
        int[] sent = {0};
        return until(count + " requests", () -> sent[0]++ == count);
    }

    ScriptedMigration restartFollower() {
        return then(() -> killsFollower = true);
    }

    @Override
    void run() {
        begin("etcd");
        while (!isOver()) {
            new SimulatedFollower(this, DURATION_MAX_NANOS, false).follow(cluster.migration());
            killsFollower = false;
        }
        if (steps.peek() instanceof Step stuck) {
            throw new AssertionError("never reached: " + stuck.goal());
        }
    }

    @Override
    boolean isOver() {
        return killsFollower || steps.isEmpty() || scheduler.nowNanos() > DURATION_MAX_NANOS;
    }

    @Override
    Transfer transfer(Ledger ledger, SimulatedFollower follower) {
        return new Replication(ledger, new ModelAdapter(source, follower, true));
    }

    @Override
    int restarts() {
        return 0;
    }

    @Override
    void check() {
        while (steps.peek() instanceof Step next && next.isReached().getAsBoolean()) {
            steps.remove();
        }
    }

    @Override
    void keep(MigrationItem replaced) {
        kept.add(replaced.getValue().toStringUtf8());
    }
}
