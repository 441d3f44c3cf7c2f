package io.althing.simulation.cluster;

import java.time.Duration;
import java.util.function.Consumer;

/// Injects faults that set the wall clock of a simulated machine to a wrong time.
final class ClockFaults {
    /// Half of the longest time for which a cluster holds back a jump of the clocks.
    private static final Duration CORRECTION_DELAY = Duration.ofMinutes(5);

    private ClockFaults() {}

    /// Corrects all wall clocks after some minutes, as an operator would. Otherwise the cluster
    /// would follow them in a long run, and delete old data that the checks still expect.
    static void correctBeforeTheHoldEnds(SimCluster cluster, SimScheduler scheduler, Consumer<String> trace) {
        scheduler.after(CORRECTION_DELAY.toNanos(), () -> {
            cluster.members().forEach(member -> member.wallJumpMillis = 0);
            trace.accept("corrects all wall clocks");
        });
    }

    /// Changes the error of the victim's wall clock, and returns whether it did so. A new cluster
    /// must trust the clocks of its majority. So until the cluster has committed a time, at most
    /// one clock is made wrong, and none in a cluster of one member.
    ///
    /// @param amount see [io.althing.simulation.script.SimFaultKind#CLOCK_JUMP]
    static boolean jump(SimCluster cluster, SimMember victim, long amount, Consumer<String> trace) {
        boolean hasTime = cluster.up().stream()
                .anyMatch(each -> each.member().store().applied().timeMillis() != 0);
        boolean isOnlyOne = cluster.size() > 1
                && cluster.members().stream().allMatch(each -> each.equals(victim) || each.wallJumpMillis == 0);
        if (amount != 0 && !hasTime && !isOnlyOne) {
            return false;
        }
        long hours = amount % 2 == 0 ? amount : -amount;
        victim.wallJumpMillis = Duration.ofHours(hours).toMillis();
        trace.accept("sets the wall clock of m" + victim.id.value() + " to an error of " + hours + " hours");
        return true;
    }
}
