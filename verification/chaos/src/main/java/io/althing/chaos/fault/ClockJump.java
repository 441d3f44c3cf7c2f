package io.althing.chaos.fault;

import io.althing.chaos.cluster.MemberProcess;
import io.althing.chaos.cluster.WallClocks;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/// The wall clocks of members jump, and later back. This must have no effect.
record ClockJump(List<MemberProcess> victims, WallClocks wallClocks, long seconds) implements Fault {
    @Override
    public String words() {
        return "set the clock of "
                + String.join(", ", victims.stream().map(MemberProcess::name).toList()) + " by " + seconds + " s";
    }

    @Override
    public Set<Integer> harmed() {
        return Set.of();
    }

    @Override
    public void begin() throws IOException {
        shift(seconds);
    }

    @Override
    public void end() throws IOException {
        shift(0);
    }

    private void shift(long bySeconds) throws IOException {
        for (MemberProcess victim : victims) {
            wallClocks.shift(victim.number, bySeconds);
        }
    }
}
