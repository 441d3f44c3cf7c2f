package io.althing.chaos.migration;

import io.althing.api.v1.Migration.Move;
import io.althing.api.v1.MigrationItem;
import io.althing.cli.migrate.engine.Ledger;
import io.althing.cli.migrate.engine.Sides;
import io.althing.cli.migrate.engine.Transfer;
import io.althing.cli.migrate.services.Registration;
import io.althing.cli.migrate.services.Registration.Role;
import io.althing.cli.migrate.services.ServiceTransfer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// One simulated migration of services with the real engine, between two [RegistryModel]s.
/// Applications start, change, stop and move, and an operator switches and rolls back. Followers
/// and their requests have the same faults as in [MigrationSimulation]. Each registry comes back
/// empty, older, or as another one, and its applications register again within 20 seconds.
final class ServicesSimulation extends MigrationWorld {
    private static final long FAULTS_NANOS = 300 * SECOND;
    private static final long SETTLING_NANOS = 100 * SECOND;

    // The ports of two applications that always run. The first moves to the cluster once.
    private static final int MOVING = 0;
    private static final int MOVED = 1;

    /// The applications with the other ports below this one change all the time.
    private static final int APPLICATIONS = 5;

    /// From this port on, instances are persistent: no application registers them again.
    private static final int PERSISTENT = 100;

    private record Application(RegistryModel home, Registration instance) {}

    private final RegistryModel old = new RegistryModel(scheduler::nowNanos);
    private final RegistryModel here = new RegistryModel(scheduler::nowNanos);
    private final SortedMap<Integer, Application> running = new TreeMap<>();
    private final List<String> kept = new ArrayList<>();

    /// The persistent instances that have survived the last loss on the other side.
    private final Set<Integer> survivors = new TreeSet<>();

    private boolean isFoundHere;
    private boolean isFoundInSource;

    private ServicesSimulation(long seed) {
        super(seed);
    }

    /// Runs one seed, and returns how often each kind of event has happened.
    static SortedMap<String, Integer> run(long seed) {
        return new ServicesSimulation(seed).countEvents();
    }

    @Override
    void run() {
        begin("nacos-services");
        start(MOVING, old);
        start(MOVED, here);
        every(4 * SECOND, this::act);
        for (int i = 0; i < 4; i++) {
            int port = PERSISTENT + i;
            scheduler.after(i * 70 * SECOND, () -> planLoss(port));
        }
        scheduler.after(random.nextLong(FAULTS_NANOS), () -> start(MOVING, here));
        scheduler.after(FAULTS_NANOS, () -> hasFaults = false);
        long lifeNanos = (random.nextBoolean() ? 30 : 300) * SECOND;
        while (!isOver()) {
            new SimulatedFollower(this, random.nextLong(lifeNanos), true).follow(cluster.migration());
            scheduler.run(random.nextLong(5 * SECOND), () -> {}, () -> false);
        }
        List<String> registered = shown(Stream.concat(old.own.values().stream(), here.own.values().stream())
                .distinct());
        for (RegistryModel side : List.of(old, here)) {
            List<String> found = shown(side.listed().stream());
            require(found.equals(registered), "the sides never become equal: " + found + " instead of " + registered);
        }
    }

    private static List<String> shown(Stream<Registration> instances) {
        return instances
                .map(each -> each.endpoint() + " with " + each.description().weight())
                .sorted()
                .toList();
    }

    private void start(int port, RegistryModel home) {
        running.put(port, new Application(home, RegistryModel.instance(port, random.nextInt(1, 4), Role.OWN)));
        register(port);
    }

    /// Lets an application register again, and lets what remains of its earlier runs expire.
    private void register(int port) {
        old.own.remove(port);
        here.own.remove(port);
        if (running.get(port) instanceof Application application) {
            application.home().add(application.instance());
        }
    }

    private void act() {
        if (!hasFaults) {
            return;
        }
        int port = random.nextInt(MOVED + 1, APPLICATIONS);
        switch (random.nextInt(8)) {
            case 0 -> start(port, old);
            case 1, 2 -> start(port, here);
            case 3 -> {
                running.remove(port);
                register(port);
            }
            case 4 -> restartCluster();
            default -> move(Sides.isForward(cluster.migration().getPhase()) ? Move.SWITCH : Move.ROLLBACK);
        }
    }

    /// Makes a backup of a registry, adds a persistent instance, and later lets the registry fail.
    private void planLoss(int port) {
        RegistryModel damaged = random.nextInt(3) > 0 ? old : here;
        String loss = List.of("older", "empty", "as another").get(random.nextInt(3));
        List<Registration> content = switch (loss) {
            case "older" -> damaged.listed();
            case "empty" -> List.of();
            default -> List.of(RegistryModel.instance(port + PERSISTENT, 1, Role.PERSISTENT));
        };
        damaged.add(RegistryModel.instance(port, 1, Role.PERSISTENT));
        scheduler.after(random.nextLong(20 * SECOND, 35 * SECOND), () -> {
            note((damaged == old ? "the source" : "the cluster") + " comes back " + loss + " in the phase "
                    + cluster.migration().getPhase());
            damaged.load(content);
            damaged.life++;
            damaged.isUp = false;
            scheduler.after(random.nextLong(3 * SECOND), () -> damaged.isUp = true);
            IntStream.range(0, APPLICATIONS)
                    .forEach(each -> scheduler.after(random.nextLong(3 * SECOND, 20 * SECOND), () -> register(each)));
            isFoundHere &= damaged == old;
            isFoundInSource &= damaged == here;
            survivors.add(port);
            survivors.removeIf(each -> !(damaged == old ? here : old).lists(each));
        });
    }

    private static void require(boolean holds, String violation) {
        if (!holds) {
            throw new AssertionError(violation);
        }
    }

    @Override
    void check() {
        boolean hasMoved = running.get(MOVING).home() == here;
        require(!isFoundHere || hasMoved || here.lists(MOVING), "callers lose a running instance: in the cluster");
        require(!isFoundInSource || old.lists(MOVED), "callers lose a running instance: in the source");
        isFoundHere = here.lists(MOVING);
        isFoundInSource = old.lists(MOVED);
        require(hasMoved || Sides.isForward(cluster.migration().getPhase()), "a switch leaves an application behind");
        for (int port : survivors) {
            require(
                    old.lists(port) || here.lists(port) || kept.stream().anyMatch(each -> each.contains("h:" + port)),
                    "the last copy of an instance is lost: " + port);
        }
    }

    @Override
    boolean isOver() {
        return scheduler.nowNanos() > FAULTS_NANOS + SETTLING_NANOS;
    }

    @Override
    Transfer transfer(Ledger ledger, SimulatedFollower follower) {
        return new ServiceTransfer(
                ledger, old.connect(follower), here.connect(follower), RegistryModel.KEEP, Duration.ofSeconds(1));
    }

    @Override
    int restarts() {
        return cluster.life + old.life + here.life;
    }

    @Override
    void keep(MigrationItem replaced) {
        kept.add(replaced.getName().toStringUtf8());
    }
}
