package io.althing.simulation.script;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;

/// Generates the faults of a script. Each seed leaves out a random half of the kinds, so that rare
/// combinations occur without everything failing all the time.
final class FaultGenerator {
    private static final long MILLI = 1_000_000;
    private static final int AMOUNT_MAX = 1 << 20;

    /// The value of [ScheduledFault#amount] for a crash in which all unsynced writes survive and
    /// the member restarts at once.
    private static final long KEEP_ALL_AND_RESTART = 1;

    /// The faults of an election storm, which cause one election after another. A kind that is
    /// listed several times is chosen more often.
    private static final List<SimFaultKind> STORM = List.of(
            SimFaultKind.ISOLATE_LEADER,
            SimFaultKind.ISOLATE_LEADER,
            SimFaultKind.CRASH_ON_SEND,
            SimFaultKind.ISOLATE_ON_SEND,
            SimFaultKind.ISOLATE_ON_SEND,
            SimFaultKind.ISOLATE_ON_SEND,
            SimFaultKind.CRASH,
            SimFaultKind.POWER_LOSS,
            SimFaultKind.PARTITION,
            SimFaultKind.TRANSFER,
            SimFaultKind.PAUSE,
            SimFaultKind.RECONFIGURE,
            SimFaultKind.RECONFIGURE,
            SimFaultKind.RESTART,
            SimFaultKind.RESTART,
            SimFaultKind.HEAL,
            SimFaultKind.HEAL);

    private final RandomGenerator random;
    private final SimConditions simConditions;
    private final List<ScheduledFault> scheduledFaults = new ArrayList<>();

    private FaultGenerator(RandomGenerator random, SimConditions simConditions) {
        this.random = random;
        this.simConditions = simConditions;
    }

    static List<ScheduledFault> draw(RandomGenerator random, SimConditions simConditions) {
        FaultGenerator faultGenerator = new FaultGenerator(random, simConditions);
        faultGenerator.draw();
        faultGenerator.scheduledFaults.sort(Comparator.comparingLong(ScheduledFault::atNanos));
        return List.copyOf(faultGenerator.scheduledFaults);
    }

    /// Returns the faults for a run in which one member of a new cluster loses its disk right after
    /// its first acknowledgement.
    static List<ScheduledFault> drawEarlyWipe(RandomGenerator random, SimConditions simConditions) {
        int member = random.nextInt(simConditions.members()) + 1;
        long restartMillis = random.nextLong(500);
        return List.of(new ScheduledFault(1, SimFaultKind.WIPE_ON_ACKNOWLEDGEMENT, member, restartMillis));
    }

    private void draw() {
        boolean isStorm = random.nextInt(3) == 0;
        List<SimFaultKind> repertoire = isStorm ? STORM : repertoire();
        long meanNanos = isStorm
                ? random.nextLong(1, 4) * simConditions.electionMillis() * MILLI
                : random.nextLong(150, 2_000) * MILLI;
        long atNanos = drawWait(meanNanos);
        boolean hasRollingRestart = random.nextInt(6) == 0;
        boolean hasSwizzle = random.nextInt(4) == 0;
        while (atNanos < simConditions.safetyNanos()) {
            SimFaultKind simFaultKind = repertoire.get(random.nextInt(repertoire.size()));
            // Target the leader (member 0) more often, because other members may depend on entries that it has not
            // made durable yet.
            add(
                    atNanos,
                    simFaultKind,
                    random.nextInt(simFaultKind == SimFaultKind.PAUSE ? 2 : 4) == 0
                            ? 0
                            : random.nextInt(simConditions.members()) + 1);
            atNanos += drawWait(meanNanos);
        }
        if (random.nextInt(6) == 0) {
            shortLeaderTerms();
        }
        if (random.nextInt(6) == 0 && repertoire.stream().noneMatch(SimFaultKind::isDamage)) {
            lostMembershipChange();
        }
        if (repertoire.contains(SimFaultKind.WIPE)) {
            // Add an early wipe, about when all members have learned each other's directory ids.
            add(random.nextLong(300, 2_000) * MILLI, SimFaultKind.WIPE, random.nextInt(simConditions.members()) + 1);
        }
        if (hasRollingRestart) {
            rollingRestart();
        }
        if (hasSwizzle) {
            swizzle();
        }
        // These faults are drawn last, so that adding them did not change the other faults of existing seeds.
        if (random.nextInt(4) == 0) {
            slowLeases();
        }
        if (random.nextInt(3) == 0) {
            clockJumps();
        }
        if (random.nextInt(5) == 0) {
            damagedEnds();
        }
        // A shrunken configuration may have no majority without the member that has an old copy.
        boolean changesMembers =
                scheduledFaults.stream().anyMatch(each -> each.simFaultKind() == SimFaultKind.RECONFIGURE);
        if (!simConditions.withoutPromiseCheck() && !changesMembers) {
            oldCopies();
        }
    }

    /// Adds faults that put old copies of disks back. A third of the copies are of an isolated leader, and
    /// so end with entries that are never committed.
    private void oldCopies() {
        for (long atNanos = random.nextLong(500, 2_000) * MILLI;
                atNanos < simConditions.safetyNanos();
                atNanos += random.nextLong(500, 3_000) * MILLI) {
            if (random.nextInt(3) == 0) {
                add(atNanos, SimFaultKind.ISOLATE_LEADER, 1);
                add(atNanos + simConditions.electionMillis() * MILLI / 2, SimFaultKind.OLD_COPY, 0);
                add(atNanos + 3L * simConditions.electionMillis() * MILLI, SimFaultKind.HEAL, 1);
            } else {
                add(atNanos, SimFaultKind.OLD_COPY, random.nextInt(simConditions.members()) + 1);
            }
        }
    }

    /// Adds faults that damage the end of journals. Before half of them the links are cut, so that
    /// no later write follows the damaged one.
    private void damagedEnds() {
        for (long atNanos = random.nextLong(4_000) * MILLI;
                atNanos < simConditions.safetyNanos();
                atNanos += random.nextLong(3_000, 8_000) * MILLI) {
            if (random.nextBoolean()) {
                add(atNanos, SimFaultKind.PARTITION, 1);
                add(atNanos + 1_500 * MILLI, SimFaultKind.HEAL, 1);
            }
            add(atNanos + 300 * MILLI, SimFaultKind.DAMAGE_END, random.nextInt(simConditions.members() + 1));
        }
    }

    /// Adds faults that make wall clocks jump by one to ten days. About half of the jumps are
    /// reverted later. The first jump may happen at the very start, and some jumps affect all
    /// members at once.
    private void clockJumps() {
        long atNanos = random.nextBoolean() ? 0 : random.nextLong(simConditions.safetyNanos());
        while (atNanos < simConditions.safetyNanos()) {
            long hours = random.nextLong(24, 240);
            long endNanos = random.nextBoolean() ? atNanos + drawWait(3_000 * MILLI) + 1 : 0;
            boolean isForAll = random.nextInt(4) == 0;
            int first = isForAll ? 1 : random.nextInt(simConditions.members() + 1);
            for (int member = first; member <= (isForAll ? simConditions.members() : first); member++) {
                scheduledFaults.add(new ScheduledFault(atNanos, SimFaultKind.CLOCK_JUMP, member, hours));
                if (endNanos != 0 && endNanos < simConditions.safetyNanos()) {
                    scheduledFaults.add(new ScheduledFault(endNanos, SimFaultKind.CLOCK_JUMP, member, 0));
                }
            }
            atNanos += drawWait(5_000 * MILLI) + 1;
        }
    }

    private List<SimFaultKind> repertoire() {
        List<SimFaultKind> drawn = new ArrayList<>();
        // A run has either disk damage or membership changes, because a shrunken configuration may not survive the
        // loss of a disk.
        boolean hasDamage = random.nextInt(5) < 2;
        for (SimFaultKind simFaultKind : SimFaultKind.values()) {
            boolean isExcluded = simFaultKind == SimFaultKind.RESTART
                    || simFaultKind == SimFaultKind.HEAL
                    || simFaultKind == SimFaultKind.WIPE_ON_ACKNOWLEDGEMENT
                    || simFaultKind == SimFaultKind.SLOW_LEASES
                    || simFaultKind == SimFaultKind.CLOCK_JUMP
                    || simFaultKind == SimFaultKind.DAMAGE_END
                    || simFaultKind == SimFaultKind.OLD_COPY
                    || (simFaultKind.isDamage() ? !hasDamage : hasDamage && simFaultKind == SimFaultKind.RECONFIGURE);
            if (!isExcluded && random.nextBoolean()) {
                drawn.add(simFaultKind);
            }
        }
        int healers = 1 + drawn.size() / 4;
        for (int i = 0; i < healers; i++) {
            drawn.add(SimFaultKind.RESTART);
            drawn.add(SimFaultKind.HEAL);
        }
        return drawn;
    }

    private long drawWait(long meanNanos) {
        return (long) (-Math.log(1 - random.nextDouble()) * meanNanos);
    }

    private void add(long atNanos, SimFaultKind simFaultKind, int member) {
        long amount = switch (simFaultKind) {
            case PAUSE, PAUSE_CLIENT -> random.nextLong(100, random.nextInt(3) == 0 ? 9_000 : 4_000);
            case FULL_DISK, SLOW_DISK, SLOW_LEASES -> random.nextLong(100, 5_000);
            // At least half of these crashes happen when a vote is sent.
            case CRASH_ON_SEND -> onSend(1);
            // At least half of these isolations happen when entries are sent, most often the first entries of a new
            // leader.
            case ISOLATE_ON_SEND -> onSend(2);
            case OLD_COPY -> random.nextLong(2_000);
            case LOSE_KIND -> random.nextLong(100, 3_000) * 8 + random.nextInt(8);
            case CLOG -> random.nextLong(100, 4_000) * 8 + random.nextInt(simConditions.members());
            default -> random.nextInt(AMOUNT_MAX);
        };
        scheduledFaults.add(new ScheduledFault(atNanos, simFaultKind, member, amount));
    }

    /// Isolates one leader after the other while it sends its first entries, and heals it later:
    /// the situation of figure 8 in the Raft paper.
    private void shortLeaderTerms() {
        long termNanos = random.nextLong(2, 5) * simConditions.electionMillis() * MILLI;
        for (long atNanos = random.nextLong(simConditions.safetyNanos());
                atNanos < simConditions.safetyNanos();
                atNanos += termNanos) {
            add(atNanos, SimFaultKind.HEAL, 1);
            for (int member = 1; member <= simConditions.members(); member++) {
                scheduledFaults.add(new ScheduledFault(
                        atNanos + 1, SimFaultKind.ISOLATE_ON_SEND, member, random.nextInt(6) * 8L + 2));
            }
        }
    }

    /// Adds faults in which an isolated leader appends a membership change, crashes, and rejoins a
    /// cluster that never received the change. Later, all members crash and restart one after
    /// another.
    private void lostMembershipChange() {
        long electionNanos = simConditions.electionMillis() * MILLI;
        long atNanos = random.nextLong(simConditions.safetyNanos());
        add(atNanos, SimFaultKind.ISOLATE_LEADER, 1);
        add(atNanos + MILLI, SimFaultKind.RECONFIGURE, random.nextInt(simConditions.members()) + 1);
        scheduledFaults.add(
                new ScheduledFault(atNanos + electionNanos / 4, SimFaultKind.CRASH, 0, KEEP_ALL_AND_RESTART));
        add(atNanos + random.nextLong(1, 4) * electionNanos, SimFaultKind.HEAL, 1);
        long laterNanos = atNanos + random.nextLong(4, 12) * electionNanos;
        for (int member = 1; member <= simConditions.members(); member++) {
            laterNanos += random.nextLong(electionNanos);
            scheduledFaults.add(new ScheduledFault(laterNanos, SimFaultKind.CRASH, member, KEEP_ALL_AND_RESTART));
        }
    }

    private long onSend(int likeliestKind) {
        int kind = random.nextBoolean() ? likeliestKind : random.nextInt(8);
        return random.nextInt(AMOUNT_MAX) / 8 * 8L + kind;
    }

    /// Adds faults that slow the lease timers of the current leader from time to time.
    private void slowLeases() {
        for (long atNanos = random.nextLong(4_000) * MILLI;
                atNanos < simConditions.safetyNanos();
                atNanos += random.nextLong(1_000, 8_000) * MILLI) {
            add(atNanos, SimFaultKind.SLOW_LEASES, 0);
        }
    }

    /// Restarts one member after the other.
    private void rollingRestart() {
        long atNanos = random.nextLong(simConditions.safetyNanos());
        long gapNanos = random.nextLong(500, 3_000) * MILLI;
        for (int member = 1; member <= simConditions.members(); member++) {
            add(atNanos, SimFaultKind.CRASH, member);
            add(atNanos + gapNanos / 2, SimFaultKind.RESTART, member);
            atNanos += gapNanos;
        }
    }

    /// Clogs links one by one and releases them in another order, as FoundationDB's simulator does.
    private void swizzle() {
        long atNanos = random.nextLong(simConditions.safetyNanos());
        int victims = random.nextInt(1 << simConditions.members());
        for (int from = 1; from <= simConditions.members(); from++) {
            for (int to = 1; to <= simConditions.members(); to++) {
                if (from != to && ((victims >> (from - 1)) & 1) == 1) {
                    atNanos += random.nextLong(200 * MILLI);
                    scheduledFaults.add(new ScheduledFault(
                            atNanos, SimFaultKind.CLOG, from, random.nextLong(500, 5_000) * 8 + (to - 1)));
                }
            }
        }
    }
}
