package io.althing.simulation.cluster;

import io.althing.simulation.run.TraceListener.TraceKind;
import io.althing.simulation.script.ScheduledFault;
import io.althing.simulation.script.SimFaultKind;
import io.althing.simulation.script.SimulationScript;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/// Executes the faults of a script and counts them. It destroys data on a minority of the machines
/// at most, because no cluster survives more.
public final class FaultInjector {
    private static final long MILLI = 1_000_000L;

    /// Pauses a client.
    public interface ClientPause {
        void pause(int client, long nanos);
    }

    private final SimScheduler scheduler;
    private final SimCluster cluster;
    private final SimulationScript simulationScript;
    private final ClientPause clientPause;
    private final NetworkPartitions networkPartitions;
    private final MembershipFaults changes;
    private final JournalEndFaults journalEnds;
    private final OldCopyFaults oldCopies;
    private final SortedMap<String, Long> done = new TreeMap<>();
    private int destroyed;
    private boolean isStopped;

    public FaultInjector(
            SimScheduler simScheduler, SimCluster cluster, SimulationScript simulationScript, ClientPause clientPause) {
        this.scheduler = simScheduler;
        this.cluster = cluster;
        this.simulationScript = simulationScript;
        this.clientPause = clientPause;
        this.networkPartitions = new NetworkPartitions(cluster, this::say);
        this.changes = new MembershipFaults(simScheduler, cluster, this::say, () -> isStopped);
        this.journalEnds = new JournalEndFaults(simScheduler, cluster, this::say, () -> isStopped);
        this.oldCopies = new OldCopyFaults(simScheduler, cluster, this::say, this::mayRevert);
    }

    private boolean mayRevert(SimMember victim) {
        boolean isAllowed = !isStopped && !isTooMuch() && isIntact(victim);
        if (isAllowed) {
            destroyed++;
            done.merge(SimFaultKind.OLD_COPY.name(), 1L, Long::sum);
        }
        return isAllowed;
    }

    public SortedMap<String, Long> done() {
        return done;
    }

    public void start() {
        for (ScheduledFault scheduledFault : simulationScript.scheduledFaults()) {
            scheduler.after(scheduledFault.atNanos() - scheduler.nowNanos(), () -> {
                if (!isStopped && act(scheduledFault)) {
                    done.merge(scheduledFault.simFaultKind().name(), 1L, Long::sum);
                }
            });
        }
    }

    /// Stops injecting faults and heals a random majority, so that it can elect a leader: its
    /// machines are started and the links between them work. The other machines and links stay as
    /// they are.
    public void healMajority(RandomGenerator random) {
        isStopped = true;
        List<SimMember> core = new ArrayList<>(cluster.usableMembers());
        core.removeIf(each -> each.disk.isDamaged() || each.hasOldCopy());
        // After a membership change, heal all undamaged members. The configuration may have shrunk, so any of them
        // may be needed for a majority.
        int spare = changes.hasAny() ? 0 : core.size() - (cluster.size() / 2 + 1);
        for (int left = random.nextInt(spare + 1); left > 0; left--) {
            core.remove(random.nextInt(core.size()));
        }
        cluster.network.faults.heal(core.stream().map(each -> each.id).toList());
        say("heals " + core.stream().map(each -> "m" + each.id.value()).toList());
        core.forEach(this::revive);
    }

    /// Heals everything and starts every machine that is usable. Wall clocks are corrected later.
    public void healAll() {
        isStopped = true;
        cluster.network.faults.heal();
        say("heals all links and starts all usable machines");
        cluster.members().forEach(this::revive);
        ClockFaults.correctBeforeTheHoldEnds(cluster, scheduler, this::say);
    }

    private void revive(SimMember member) {
        member.disk.clearFaults();
        cluster.start(member);
    }

    private void say(String what) {
        scheduler.trace(TraceKind.FAULT, "nemesis", what);
    }

    private boolean act(ScheduledFault scheduledFault) {
        SimMember victim = scheduledFault.member() == 0
                ? cluster.leader().orElse(cluster.member(1))
                : cluster.member(scheduledFault.member());
        String name = "m" + victim.id.value();
        long amount = scheduledFault.amount();
        return switch (scheduledFault.simFaultKind()) {
            case CRASH -> whileUp(victim, () -> crash(victim, amount));
            case CRASH_ON_SEND -> whileUp(victim, () -> crashOnSend(victim, amount));
            case ISOLATE_ON_SEND -> whileUp(victim, () -> isolateOnSend(victim, amount));
            case LOSE_KIND -> loseKind(victim, amount);
            case POWER_LOSS -> whileUp(victim, () -> losePower(victim, amount));
            case RESTART -> restart(victim, amount);
            case PAUSE -> whileUp(victim, () -> pause(victim, amount));
            case PAUSE_CLIENT -> pauseClient((int) victim.id.value(), amount);
            case PARTITION -> networkPartitions.halves(amount, true);
            case ONE_WAY -> networkPartitions.halves(amount, false);
            case BRIDGE -> networkPartitions.bridge(victim, amount);
            case RING -> networkPartitions.ring();
            case ISOLATE_LEADER ->
                cluster.leader().map(networkPartitions::isolate).orElse(false);
            case CLOG -> clog(victim, cluster.member((int) (amount % 8) + 1), amount / 8);
            case HEAL -> heal();
            case CLOCK_JUMP -> ClockFaults.jump(cluster, victim, amount, this::say);
            case FAILED_SYNC ->
                whileUp(victim, () -> {
                    say("makes the next sync of " + name + " fail");
                    victim.disk.failNextSync();
                });
            case FULL_DISK -> whileUp(victim, () -> fullDisk(victim, amount));
            case SLOW_DISK ->
                whileUp(victim, () -> {
                    say("slows the disk of " + name + " for " + amount + " ms");
                    victim.slowDisk(amount * MILLI);
                });
            case SLOW_LEASES ->
                whileUp(victim, () -> {
                    say("slows the lease timers of " + name + " for " + amount + " ms");
                    victim.slowLeases(amount * MILLI);
                });
            case SWAP_DISKS -> swap(victim, cluster.member((int) victim.id.value() + 1));
            case WIPE -> destroy(victim, () -> wipe(victim, amount));
            case WIPE_ON_ACKNOWLEDGEMENT -> whileUp(victim, () -> wipeOnAcknowledgement(victim, amount));
            case BIT_FLIP -> damage(victim, "flips a bit of the journal of " + name, SimFile::flipBit);
            case READ_ERROR -> damage(victim, "makes a sector of " + name + " unreadable", SimFile::loseSector);
            case MISDIRECTED_WRITE -> damage(victim, "misdirects a write of " + name, SimFile::misdirect);
            case LOSE_FILE ->
                destroy(victim, () -> {
                    say("deletes a file of the journal of " + name);
                    return victim.disk.loseFile();
                });
            case DAMAGE_END -> journalEnds.schedule(victim, amount);
            case OLD_COPY -> {
                // The fault counts when the copy is put back.
                oldCopies.schedule(victim, amount);
                yield false;
            }
            case TRANSFER ->
                cluster.leader().map(leader -> transfer(leader, victim, amount)).orElse(false);
            case RECONFIGURE ->
                cluster.leader()
                        .map(leader -> changes.ask(leader, victim, amount))
                        .orElse(false);
        };
    }

    private static CrashPolicy policy(long amount) {
        return CrashPolicy.values()[(int) (amount % CrashPolicy.values().length)];
    }

    private static boolean whileUp(SimMember victim, Runnable act) {
        if (victim.isUp()) {
            act.run();
            return true;
        }
        return false;
    }

    /// Crashes the victim. For half of the values of `amount`, the victim restarts soon afterwards.
    private void crash(SimMember victim, long amount) {
        victim.crash(policy(amount));
        long rest = amount / CrashPolicy.values().length;
        if (rest % 2 == 0) {
            boolean isAtOnce = rest / 2 % 2 == 0;
            restartAfter(victim, rest / 4 % (isAtOnce ? 6 : 300));
        }
    }

    private void crashOnSend(SimMember victim, long amount) {
        MessageKind kind = MessageKind.of(amount);
        int incarnation = victim.incarnation();
        say("will crash m" + victim.id.value() + " once it has sent: " + kind.words());
        cluster.network.faults.whenSent(victim.id, kind, () -> {
            if (!isStopped && victim.isUp() && victim.incarnation() == incarnation) {
                crash(victim, amount / MessageKind.values().length);
            }
        });
    }

    /// Wipes the victim's disk and restarts the victim soon. At the same moment, between one and
    /// all of the other members lose power. They must still remember the victim's old directory id
    /// afterwards.
    private boolean wipe(SimMember victim, long amount) {
        victim.wipe();
        for (int next = 1; next <= 1 + amount % (cluster.size() - 1); next++) {
            SimMember other = cluster.member((int) victim.id.value() + next);
            if (other.isUp()) {
                crash(other, 0);
            }
        }
        restartAfter(victim, amount / 8 % 512);
        return true;
    }

    private void wipeOnAcknowledgement(SimMember victim, long restartMillis) {
        say("will wipe m" + victim.id.value() + " once it has acknowledged entries");
        cluster.network.faults.whenSent(victim.id, MessageKind.ACKNOWLEDGEMENT, () -> {
            if (!isStopped && victim.isUp() && !isTooMuch()) {
                destroyed++;
                victim.crash(CrashPolicy.ALL);
                victim.wipe();
                restartAfter(victim, restartMillis);
            }
        });
    }

    private void restartAfter(SimMember victim, long millis) {
        scheduler.after(millis * MILLI, () -> {
            if (!isStopped) {
                restart(victim, 1);
            }
        });
    }

    private static void losePower(SimMember victim, long amount) {
        switch ((int) (amount % 3)) {
            case 0 -> victim.disk.losePowerAtSync((int) (amount / 3 % 4));
            case 1 -> victim.disk.losePowerAtCrowdedSync();
            default -> victim.disk.losePowerAfter((int) (amount / 3 % 30));
        }
    }

    private void isolateOnSend(SimMember victim, long amount) {
        MessageKind kind = MessageKind.of(amount);
        say("will isolate m" + victim.id.value() + " when it sends: " + kind.words());
        int passing = (int) (amount / MessageKind.values().length % 6);
        cluster.network.faults.whenSending(victim.id, kind, passing, () -> {
            if (!isStopped) {
                networkPartitions.isolate(victim);
            }
        });
    }

    private boolean loseKind(SimMember victim, long amount) {
        MessageKind kind = MessageKind.of(amount % 8);
        say("loses messages of m" + victim.id.value() + " for " + amount / 8 + " ms: " + kind.words());
        cluster.network.faults.lose(victim.id, kind, amount / 8 * MILLI);
        return true;
    }

    /// Restarts a member that is down, and returns whether it tried. In one of four restarts, the
    /// power fails again during recovery.
    private boolean restart(SimMember victim, long amount) {
        if (victim.isUp() || victim.isUnusable()) {
            return false;
        }
        if (amount % 4 == 0) {
            victim.disk.losePowerAfter((int) (amount / 4 % 24));
        }
        cluster.start(victim);
        return true;
    }

    private void pause(SimMember victim, long millis) {
        say("stops m" + victim.id.value() + " for " + millis + " ms");
        victim.pause(millis * MILLI);
        if (millis % 2 == 1) {
            cluster.members().forEach(other -> cluster.network.faults.clog(victim.id, other.id, millis * MILLI));
        }
    }

    private boolean pauseClient(int number, long millis) {
        say("stops client " + number + " for " + millis + " ms");
        clientPause.pause(number, millis * MILLI);
        return true;
    }

    private boolean heal() {
        cluster.network.faults.heal();
        say("heals the links");
        return true;
    }

    private boolean clog(SimMember from, SimMember to, long millis) {
        if (from.equals(to)) {
            return false;
        }
        cluster.network.faults.clog(from.id, to.id, millis * MILLI);
        say("holds back what m" + from.id.value() + " sends to m" + to.id.value() + " for " + millis + " ms");
        return true;
    }

    private void fullDisk(SimMember victim, long millis) {
        say("fills the disk of m" + victim.id.value() + " for " + millis + " ms");
        victim.disk.full(true);
        scheduler.after(millis * MILLI, () -> victim.disk.full(false));
    }

    /// Starts two members on each other's disks, where both must refuse to start, and swaps the disks
    /// back. Both members are down afterwards.
    private boolean swap(SimMember one, SimMember other) {
        boolean isPossible = !one.equals(other) && isIntact(one) && isIntact(other);
        if (!isPossible) {
            return false;
        }
        List.of(one, other).forEach(each -> each.crash(CrashPolicy.ALL));
        say("swaps the disks of m" + one.id.value() + " and m" + other.id.value() + ", and back");
        one.disk.swap(other.disk);
        var conditions = new SimMember.StartConditions(1, MILLI, false);
        List.of(one, other).forEach(each -> each.requireRefusal("another's disk", conditions));
        one.disk.swap(other.disk);
        return true;
    }

    private boolean isIntact(SimMember member) {
        return !member.isUnusable() && !member.disk.isDamaged() && !member.hasOldCopy() && isKnown(member);
    }

    private boolean damage(SimMember victim, String what, BiPredicate<SimFile, RandomGenerator> how) {
        return destroy(victim, () -> {
            boolean isDone = victim.disk.damage(how);
            if (isDone) {
                say(what);
            }
            return isDone;
        });
    }

    /// Crashes the victim and damages its data, and returns whether data was damaged. Does nothing
    /// unless all other members know the victim's directory id and a majority stays undamaged.
    private boolean destroy(SimMember victim, BooleanSupplier destruction) {
        if (isTooMuch() || !isIntact(victim)) {
            return false;
        }
        victim.crash(CrashPolicy.ALL);
        if (destruction.getAsBoolean()) {
            destroyed++;
            return true;
        }
        return false;
    }

    private boolean isTooMuch() {
        return (destroyed + 1) * 2 >= cluster.size();
    }

    private boolean isKnown(SimMember victim) {
        return cluster.members().stream()
                .filter(each -> !each.equals(victim) && !each.isUnusable())
                .allMatch(each -> cluster.network.knows(each.id, victim.id));
    }

    /// Requests a leadership transfer. If `amount` is odd, a second transfer to another member
    /// follows at once, so that two members may both believe that they are the target.
    private boolean transfer(SimMember leader, SimMember to, long amount) {
        handOver(leader, to);
        if (amount % 2 == 1) {
            int incarnation = leader.incarnation();
            scheduler.after(MILLI, () -> {
                if (leader.isUp() && leader.incarnation() == incarnation) {
                    handOver(leader, cluster.member((int) to.id.value() + 1));
                }
            });
        }
        return true;
    }

    private void handOver(SimMember leader, SimMember to) {
        say("requests a transfer from the leader m" + leader.id.value() + " to m" + to.id.value());
        leader.attempt(() -> leader.member().control().transferLeadership(to.id));
    }
}
