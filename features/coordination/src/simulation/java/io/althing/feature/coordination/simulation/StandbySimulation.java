package io.althing.feature.coordination.simulation;

import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.node.StandbyControl;
import io.althing.node.runtime.RunningMember;
import io.althing.simulation.cluster.CrashPolicy;
import io.althing.simulation.cluster.NetworkPartitions;
import io.althing.simulation.cluster.SimCluster;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.run.TraceListener;
import io.althing.simulation.script.LinkConditions;
import io.althing.simulation.script.Randomness;
import io.althing.simulation.script.SimConditions;
import io.althing.simulation.script.SimulationScript;
import io.althing.store.Store;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.SiteRole;
import io.althing.store.cluster.StandbyState;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Implements `./althing sim standby`. Two clusters of one or three members follow each other in
/// turn, while an operator switches, promotes and rejoins at random moments, members crash and
/// pause, whole sites fail, and the link between the sites breaks. [IssuedNumbers] checks what
/// clients get.
///
/// A second run of each seed adds backups, and the [SideFaults].
///
/// In the end, the sites must settle as one primary and one standby with the same state hash.
public final class StandbySimulation {

    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final long FAULTS_NANOS = 40 * SECOND;
    private static final long SETTLING_NANOS = 300 * SECOND;

    /// A promotion whose member has crashed is given up after this time.
    private static final long OPERATION_NANOS = 70 * SECOND;

    /// What a run has done.
    public record Result(long numbers, long switches, long promotionsWithLoss, long sideFaults, long stops) {}

    private final SimScheduler scheduler;
    private final RandomGenerator random;
    private final List<SimulatedSite> sites;
    private final IssuedNumbers numbers = new IssuedNumbers();
    private final @Nullable SideFaults sides;
    private boolean hasFaults = true;
    private long stops;

    private StandbySimulation(long seed, boolean hasSideFaults) {
        var randomness = new Randomness(seed);
        SimConditions conditions = SimulationScript.draw(seed).simConditions();
        this.scheduler = new SimScheduler(randomness, TraceListener.NONE);
        this.random = randomness.of("operator", 0);
        this.sites = IntStream.of(1, 2)
                .mapToObj(site -> new SimulatedSite(scheduler, conditions, site, random.nextInt(3) == 0 ? 1 : 3))
                .toList();
        this.sides = hasSideFaults ? new SideFaults(scheduler, sites, numbers) : null;
    }

    /// Runs one seed.
    ///
    /// @throws AssertionError if a check fails
    public static Result run(long seed, boolean hasSideFaults) {
        return new StandbySimulation(seed, hasSideFaults).run();
    }

    static int runCommand(List<String> arguments, PrintStream out) {
        if (arguments.size() != 2
                || !arguments.getFirst().matches("--seeds?")
                || !arguments.getLast().matches("[1-9][0-9]{0,8}")) {
            out.println("usage: ./althing sim standby --seeds N | --seed S");
            return 2;
        }
        long last = Long.parseLong(arguments.getLast());
        boolean hasFailed = false;
        var total = new Result(0, 0, 0, 0, 0);
        for (long seed = arguments.getFirst().equals("--seed") ? last : 1; seed <= last; seed++) {
            try {
                for (Result result : List.of(run(seed, false), run(seed, true))) {
                    total = new Result(
                            total.numbers + result.numbers,
                            total.switches + result.switches,
                            total.promotionsWithLoss + result.promotionsWithLoss,
                            total.sideFaults + result.sideFaults,
                            total.stops + result.stops);
                }
            } catch (AssertionError e) {
                out.println("FAILED with --seed " + seed + ": " + e.getMessage());
                if (e.getCause() instanceof Throwable cause) {
                    cause.printStackTrace(out);
                }
                hasFailed = true;
            }
        }
        if (hasFailed) {
            return 1;
        }
        out.printf(
                Locale.ROOT,
                "%,d switches without loss, %,d promotions with loss; none of %,d tokens, ids and revisions"
                        + " repeated or went back%n%,d sides came back empty, older or as another cluster;"
                        + " operators resolved %,d stops, and no other side lost a write%n",
                total.switches,
                total.promotionsWithLoss,
                total.numbers,
                total.sideFaults,
                total.stops);
        return 0;
    }

    private Result run() {
        SimulatedSite first = sites.getFirst();
        if (sides instanceof SideFaults faults) {
            boolean followsBackup = random.nextInt(3) == 0;
            for (SimulatedSite site : sites) {
                site.backUpTo(() -> faults.storage);
                site.followsBackup = followsBackup;
            }
        }
        sites.getLast().follow(first);
        sites.forEach(site -> site.cluster.members().forEach(site.cluster::start));
        IntStream.range(0, 3).forEach(i -> new TwoSiteClient(scheduler, sites, numbers, i).beginRound());
        await(
                "the first site has data at all members",
                () -> first.cluster.members().stream()
                        .allMatch(each -> each.member().store().revision() > 1));
        first.follow(sites.getLast());
        if (sides != null) {
            sides.start();
        }
        injectFault();
        operateLater();
        scheduler.run(FAULTS_NANOS, () -> {}, () -> false);

        hasFaults = false;
        for (SimulatedSite site : sites) {
            site.cluster.network.conditions(LinkConditions.GOOD);
        }
        if (sides != null) {
            sides.stopFaults();
            rebuildLater(sides);
        }
        long[] index = {Long.MAX_VALUE};
        await("one primary, and a standby with its state hash", () -> isSettled(index));
        checkEnd();
        return new Result(
                numbers.count(),
                numbers.promotions(true),
                numbers.promotions(false),
                sides == null ? 0 : sides.faults,
                stops);
    }

    /// Creates a site again if no command can repair the roles: two primaries do not know of each
    /// other, or no site has data.
    private void rebuildLater(SideFaults faults) {
        scheduler.after(15 * SECOND, () -> {
            if (sites.stream().allMatch(site -> site.role() == SiteRole.PRIMARY)) {
                faults.empty(sites.getLast(), true, false);
            } else if (sites.stream()
                    .allMatch(site ->
                            site.role() == SiteRole.STANDBY && standby(site).primary() == null)) {
                faults.empty(sites.getFirst(), false, false);
            }
            rebuildLater(faults);
        });
    }

    private static StandbyState standby(SimulatedSite site) {
        return site.leader() instanceof RunningMember leader
                ? leader.store().sites().standby()
                : StandbyState.NONE;
    }

    private void checkEnd() {
        numbers.check();
        for (SimulatedSite site : sites) {
            for (SimMember each : site.cluster.up()) {
                Store store = each.member().store();
                if (store.sites().standby().mismatches() > 0 || !store.alarms().isEmpty()) {
                    throw new AssertionError(
                            "member " + each.id + " has differed: " + store.sites() + ", " + store.alarms());
                }
                store.maintenance().verifyIndex();
                CoordinationModule.MACHINE.checkInvariants(store.keys(CoordinationModule.MACHINE.number()));
            }
        }
        if (sides instanceof SideFaults faults) {
            faults.check();
            sites.stream()
                    .filter(site -> site.role() == SiteRole.PRIMARY && site.cluster.size() > 1 && !site.followsBackup)
                    .forEach(faults::checkPrivateFolders);
        }
    }

    private void await(String what, BooleanSupplier condition) {
        if (!scheduler.run(SETTLING_NANOS, () -> {}, condition)) {
            numbers.check();
            throw new AssertionError("never reached: " + what + "; "
                    + sites.stream()
                            .map(site -> site.leader() instanceof RunningMember leader
                                    ? leader.store().sites().toString()
                                    : "no leader")
                            .toList());
        }
    }

    /// @param index holds the primary's index at the first moment at which the roles were right
    private boolean isSettled(long[] index) {
        for (SimulatedSite site : sites) {
            if (site.leader() instanceof RunningMember primary
                    && site.role() == SiteRole.PRIMARY
                    && other(site).role() == SiteRole.STANDBY) {
                index[0] = Math.min(index[0], primary.store().applied().index());
                return other(site).cluster.members().stream()
                        .allMatch(each -> each.isUp()
                                && each.member().store().sites().standby().need() == StandbyState.Need.ENTRIES
                                && each.member()
                                                .store()
                                                .sites()
                                                .standby()
                                                .progress()
                                                .checkedIndex()
                                        > index[0] + 10);
            }
        }
        index[0] = Long.MAX_VALUE;
        return false;
    }

    private SimulatedSite other(SimulatedSite site) {
        return sites.get(1 - sites.indexOf(site));
    }

    private void injectFault() {
        if (!hasFaults) {
            return;
        }
        SimulatedSite site = sites.get(random.nextInt(2));
        SimCluster cluster = site.cluster;
        SimMember member = random.nextBoolean()
                ? cluster.leader().orElse(cluster.member(1))
                : cluster.member(1 + random.nextInt(3));
        long nanos = random.nextLong(100 * MILLI, 5 * SECOND);
        switch (random.nextInt(6)) {
            case 0, 1 -> crash(cluster, member, nanos);
            case 2 -> cluster.members().forEach(each -> crash(cluster, each, nanos));
            case 3 -> member.pause(nanos / 2);
            case 4 -> {
                new NetworkPartitions(cluster, _ -> {}).isolate(member);
                scheduler.after(nanos, cluster::healNetwork);
            }
            default -> {
                site.isCutOff = true;
                other(site).isCutOff |= random.nextBoolean();
                scheduler.after(2 * nanos, () -> sites.forEach(each -> each.isCutOff = false));
            }
        }
        scheduler.after(random.nextLong(6 * SECOND), this::injectFault);
    }

    private void crash(SimCluster cluster, SimMember member, long downNanos) {
        if (member.isUp()) {
            member.crash(CrashPolicy.ofPowerLoss(random));
            scheduler.after(downNanos, () -> cluster.start(member));
        }
    }

    private void operateLater() {
        scheduler.after(random.nextLong(2 * SECOND, 4 * SECOND), this::operate);
    }

    /// Does what an operator may do in the current roles. Without faults, it only repairs the
    /// roles.
    private void operate() {
        SimulatedSite site = sites.get(random.nextInt(2));
        List<SimMember> up = site.cluster.up();
        SiteRole role = site.role();
        boolean hasPrimary = other(site).role() == SiteRole.PRIMARY;
        boolean isOtherKnown = other(site).role() != null;
        if (sides != null && (!hasFaults || random.nextInt(100) == 0)) {
            sides.moveStoppedBackupAway(site);
        }
        if (up.isEmpty() || role == null || role == SiteRole.PRIMARY) {
            scheduler.after(200 * MILLI, this::operate);
            return;
        }
        SimMember at = up.get(random.nextInt(up.size()));
        boolean isStopped = standby(site).isStopped();
        if (standby(site).mismatches() > 0) {
            throw new AssertionError(site.name + " has applied entries of another history");
        }
        if (isStopped) {
            stops++;
            if (standby(site).need() == StandbyState.Need.ENTRIES
                    && (sides == null || (sides.faults == 0 && !site.followsBackup))) {
                throw new AssertionError(site.name + " has stopped without a cause: "
                        + standby(site).problem());
            }
        }
        if ((role == SiteRole.RETIRED || isStopped) && hasPrimary && (!hasFaults || random.nextInt(5) > 0)) {
            site.rejoins++;
            finish(at, () -> at.member().standby().rejoin(Caller.ANONYMOUS));
        } else if (hasFaults && sides != null && !isStopped && random.nextInt(3) > 0) {
            // Let the standby follow for a while.
            operateLater();
        } else if (hasFaults || (isOtherKnown && !hasPrimary)) {
            promote(at, role == SiteRole.RETIRED || !hasFaults || random.nextBoolean());
        } else {
            operateLater();
        }
    }

    private void promote(SimMember at, boolean mayLoseWrites) {
        RunningMember member = at.member();
        if (sides != null) {
            sides.promotions++;
        }
        var promotion = new StandbyControl.Promotion(mayLoseWrites, false, Duration.ZERO);
        finish(
                at,
                () -> member.standby()
                        .promote(Caller.ANONYMOUS, promotion)
                        .thenAccept(promoted ->
                                numbers.promoted(member.store().sites().own().generation(), promoted)));
    }

    /// Starts an operation, and goes on with the next when it has ended or its member has crashed.
    private void finish(SimMember at, Supplier<CompletableFuture<?>> operation) {
        int incarnation = at.incarnation();
        at.attempt(() -> awaitEnd(
                operation.get(),
                () -> !at.isUp() || at.incarnation() != incarnation,
                scheduler.nowNanos() + OPERATION_NANOS));
    }

    private void awaitEnd(CompletableFuture<?> operation, BooleanSupplier hasCrashed, long endNanos) {
        if (operation.isCompletedExceptionally() && !(operation.exceptionNow() instanceof StandbyControl.Refused)) {
            throw new AssertionError("an operation has failed unexpectedly", operation.exceptionNow());
        }
        if (operation.isDone() || hasCrashed.getAsBoolean() || scheduler.nowNanos() > endNanos) {
            operateLater();
        } else {
            scheduler.after(100 * MILLI, () -> awaitEnd(operation, hasCrashed, endNanos));
        }
    }
}
