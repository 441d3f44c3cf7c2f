package io.althing.simulation.cluster;

import java.time.Duration;
import java.util.function.Consumer;

/// Sets the wall clocks of machines.
final class ClockFaults {
    private ClockFaults() {}

    /// Returns whether the clock was set. A cluster without a time must believe its majority, so until it
    /// has one, only one clock of several is wrong.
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
