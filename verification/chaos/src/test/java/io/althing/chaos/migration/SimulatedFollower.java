package io.althing.chaos.migration;

import io.althing.api.v1.Migration;
import io.althing.api.v1.MigrationItem;
import io.althing.cli.migrate.engine.Follower;
import io.althing.cli.migrate.engine.FollowerHost;
import io.althing.cli.migrate.engine.Ledger;
import io.althing.client.error.AlthingException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One process that runs the real engine. It has no thread: whenever it waits for a response, the
/// rest of the simulation runs inside that call.
final class SimulatedFollower implements FollowerHost {
    private static final long MILLI = 1_000_000;

    /// Ends the process without any clean-up.
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1L;
    }

    private final MigrationWorld run;
    private final RandomGenerator random;
    private final long endNanos;
    private final boolean mayFreeze;
    private int clusterLife;

    /// Creates a follower that is killed after a time.
    ///
    /// @param mayFreeze whether it may stand still while another follower takes over
    SimulatedFollower(MigrationWorld run, long lifeNanos, boolean mayFreeze) {
        this.run = run;
        this.random = run.random;
        this.endNanos = nanos() + lifeNanos;
        this.mayFreeze = mayFreeze;
        this.clusterLife = run.cluster.life;
    }

    void follow(Migration migration) {
        var calls = new ModelCalls(run.cluster, request -> () -> sendToCluster(request));
        var ledger = new Ledger(calls, migration, this, token());
        try {
            log("ends: " + new Follower(ledger, run.transfer(ledger, this)).run(false));
        } catch (Killed _) {
            log("is killed");
        } catch (IOException | AlthingException e) {
            log("fails: " + e.getMessage());
        }
    }

    private @Nullable Object sendToCluster(Supplier<?> request) {
        Object response = send(true, () -> run.cluster.isUp && clusterLife == run.cluster.life ? request.get() : null);
        clusterLife = response == null ? run.cluster.life : clusterLife;
        return response;
    }

    /// Sends a request. Returns null if the request or its response is lost, or is late.
    <T> @Nullable T send(boolean canBeLate, Supplier<@Nullable T> request) {
        if (canBeLate && mayFreeze && run.hasFaults && random.nextInt(1_500) == 0) {
            log("stands still");
            if (run.cluster.migration() instanceof Migration current) {
                new SimulatedFollower(run, random.nextLong(6_000 * MILLI), false).follow(current);
            }
        }
        pause(Duration.ofNanos(random.nextLong(MILLI, 8 * MILLI)));
        int fate = run.hasFaults ? random.nextInt(run.requestsPerLoss) : -1;
        if (fate == 0 && canBeLate) {
            int lives = run.restarts();
            run.scheduler.after(random.nextLong(3_000 * MILLI), () -> {
                try {
                    if (lives == run.restarts()) {
                        request.get();
                    }
                } catch (AlthingException _) {
                    // The fence has rejected the late request.
                }
            });
            return null;
        }
        T response = request.get();
        run.check();
        return fate == 1 ? null : response;
    }

    @Override
    public long nanos() {
        return run.scheduler.nowNanos();
    }

    @Override
    public long millis() {
        return run.scheduler.nowMillis();
    }

    @Override
    public void pause(Duration time) {
        run.scheduler.run(time.toNanos(), () -> {}, () -> false);
        if (run.hasFaults && nanos() > endNanos || run.isOver()) {
            throw new Killed();
        }
    }

    @Override
    public String token() {
        return Long.toHexString(random.nextLong());
    }

    @Override
    public void log(String line) {
        run.note("follower " + line.lines().findFirst().orElse(""));
    }

    @Override
    public void keep(List<MigrationItem> replaced) {
        replaced.forEach(run::keep);
    }
}
