package io.althing.chaos.migration;

import io.althing.api.v1.Migration;
import io.althing.api.v1.Migration.Move;
import io.althing.api.v1.MigrationItem;
import io.althing.cli.migrate.engine.Ledger;
import io.althing.cli.migrate.engine.Replication;
import io.althing.cli.migrate.engine.Sides;
import io.althing.cli.migrate.engine.Stop;
import io.althing.cli.migrate.engine.Transfer;
import io.althing.store.command.Command;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// One simulated migration with the real engine. An operator switches and rolls back at random
/// moments. Meanwhile followers are killed, stand still and are replaced, requests are lost or
/// late, both sides restart and compact their history, and a side comes back empty, older, or as
/// another cluster. [Clients] has the checks. When the faults have ended, both sides must become
/// equal.
final class MigrationSimulation extends MigrationWorld {
    private static final long FAULTS_NANOS = 40 * SECOND;
    private static final long SETTLING_NANOS = 60 * SECOND;

    final SourceModel source = new SourceModel();
    final Clients clients;
    final boolean sourceResumes;

    private final boolean losesData;
    private final SourceModel sourceBackup = new SourceModel();
    private int clusterBackup;
    private @Nullable Side damaged;
    private String markAtLoss = "";
    private boolean isSettled;

    private MigrationSimulation(long seed) {
        super(seed);
        this.clients = new Clients(source, cluster, random);
        this.sourceResumes = random.nextBoolean();
        this.losesData = random.nextInt(3) > 0;
        this.requestsPerLoss = random.nextBoolean() ? 150 : 2_000;
    }

    /// Runs one seed, and returns how often each kind of event has happened.
    ///
    /// @throws AssertionError if a check fails; its message ends with the last events
    static SortedMap<String, Integer> run(long seed) {
        return new MigrationSimulation(seed).countEvents();
    }

    @Override
    Transfer transfer(Ledger ledger, SimulatedFollower follower) {
        return new Replication(ledger, new ModelAdapter(source, follower, sourceResumes));
    }

    @Override
    int restarts() {
        return cluster.life + source.life;
    }

    @Override
    void check() {
        clients.checkThatNoWriteIsLost();
    }

    @Override
    void keep(MigrationItem replaced) {
        clients.kept.add(replaced.getValue().toStringUtf8());
    }

    @Override
    boolean isOver() {
        return isSettled || scheduler.nowNanos() > FAULTS_NANOS + SETTLING_NANOS;
    }

    @Override
    void run() {
        source.revision = random.nextInt(1, 2_000);
        begin("etcd");
        every(random.nextBoolean() ? 5 * MILLI : 30 * MILLI, () -> {
            if (hasFaults) {
                clients.act();
            }
        });
        every(2 * SECOND, this::injectFault);
        every(SECOND, this::operate);
        scheduler.after(FAULTS_NANOS, () -> {
            hasFaults = false;
            clients.releaseLock();
        });
        while (!isOver() && cluster.migration() instanceof Migration migration) {
            new SimulatedFollower(this, random.nextLong(20 * SECOND), true).follow(migration);
            scheduler.run(random.nextLong(2 * SECOND), () -> {}, () -> false);
        }
        clients.checkThatNoWriteIsLost();
        if (!isSettled && cluster.migration() instanceof Migration stuck) {
            throw new AssertionError("the sides never become equal: " + stuck);
        }
    }

    private void injectFault() {
        if (!hasFaults) {
            return;
        }
        switch (random.nextInt(10)) {
            case 0 -> restartSource();
            case 1 -> restartCluster();
            case 2 -> source.compact();
            case 3 -> cluster.apply(new Command.Compact(cluster.revision()));
            case 4, 5, 6 -> {
                sourceBackup.load(source);
                clusterBackup = cluster.logLength();
            }
            default -> {
                if (losesData && damaged == null && cluster.migration() != null) {
                    loseData();
                }
            }
        }
    }

    private void restartSource() {
        note("the source restarts");
        source.isUp = false;
        source.life++;
        scheduler.after(random.nextLong(SECOND), () -> source.isUp = true);
    }

    private void loseData() {
        Migration before = cluster.migration();
        Side active = Sides.isForward(before.getPhase()) ? source : cluster;
        int kind = random.nextInt(12);
        clients.releaseLock();
        damaged = kind < 8 ? source : cluster;
        clients.pinned = active;
        if (damaged == source) {
            restartSource();
            source.load(kind < 4 ? sourceBackup : new SourceModel());
        } else {
            restartCluster();
            cluster.restore(kind < 11 ? clusterBackup : 0);
        }
        boolean isStranger = kind == 6 || kind == 7 || kind == 11 && random.nextBoolean();
        if (isStranger) {
            for (int i = 0; i < 500; i++) {
                damaged.write(Clients.KEYS.get(i % 3), "of a stranger", 0);
            }
            source.marks = damaged == source ? "other/99999/token " : source.marks;
        }
        note((damaged == source ? "the source" : "the cluster") + " comes back "
                + (isStranger ? "as another" : kind < 4 || kind >= 8 && kind < 11 ? "older" : "empty")
                + " in the phase " + before.getPhase());
        clients.afterLoss(damaged, active);
        markAtLoss = cluster.migration() instanceof Migration after
                ? after.getProgress().getMark()
                : "";
        clusterBackup = Math.min(clusterBackup, cluster.logLength());
    }

    private void operate() {
        if (!cluster.isUp || !(cluster.migration() instanceof Migration migration)) {
            return;
        }
        boolean isForward = Sides.isForward(migration.getPhase());
        String mark = migration.getProgress().getMark();
        if (migration.getProgress().getStopped()) {
            choose(migration);
            return;
        }
        if (damaged != null
                && !mark.equals(markAtLoss)
                && !mark.isEmpty()
                && source.marks.contains(mark)
                && !(source.acceptsWrites() && cluster.acceptsWrites())) {
            // The backups are of a history that has ended.
            damaged = null;
            clients.pinned = null;
            sourceBackup.load(source);
            clusterBackup = cluster.logLength();
        }
        if (hasFaults && random.nextInt(3) == 0) {
            move(isForward ? Move.SWITCH : Move.ROLLBACK);
        } else if (hasFaults && random.nextInt(20) == 0) {
            move(Move.STAY);
        } else if (!hasFaults
                && damaged == null
                && (isForward ? source : cluster).acceptsWrites()
                && source.get(Clients.LOCK) == null
                && cluster.get(Clients.LOCK) == null
                && Clients.KEYS.stream().allMatch(this::isEqual)) {
            clients.checkState(source);
            isSettled = true;
        }
    }

    private boolean isEqual(String key) {
        return Objects.equals(
                source.get(key) instanceof Side.Entry entry ? entry.value() : null,
                cluster.get(key) instanceof Side.Entry entry ? entry.value() : null);
    }

    /// Decides about a migration that has stopped, after the operator has tried other things.
    private void choose(Migration migration) {
        if (damaged == null) {
            throw new AssertionError("the migration has stopped without a reason: "
                    + migration.getProgress().getProblem());
        }
        boolean isForward = Sides.isForward(migration.getPhase());
        if (random.nextBoolean()) {
            move(isForward ? Move.SWITCH : Move.ROLLBACK);
            return;
        }
        Stop.Keep keep = random.nextInt(4) == 0
                ? Stop.Keep.BOTH
                : damaged == source && !isForward ? Stop.Keep.CLUSTER : Stop.Keep.SOURCE;
        note("the operator keeps " + keep);
        Stop.resume(new ModelCalls(cluster, request -> request), migration, keep);
        if (keep != Stop.Keep.BOTH) {
            clients.trust(keep == Stop.Keep.CLUSTER ? cluster : source);
            // A restored cluster may have forgotten how to open the source.
            source.isClosed &= keep == Stop.Keep.CLUSTER;
        }
    }
}
