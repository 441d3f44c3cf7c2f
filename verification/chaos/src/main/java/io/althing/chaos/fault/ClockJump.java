package io.althing.chaos.fault;

import io.althing.chaos.cluster.MemberProcess;
import io.althing.chaos.cluster.WallClocks;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// A fault that shifts the wall clocks of some members, and later resets them. The cluster must not
/// be affected.
record ClockJump(String whose, List<MemberProcess> victims, WallClocks wallClocks, long seconds) implements Fault {
    @Override
    public String words() {
        return String.format(
                Locale.ROOT,
                "set the clock of %s %s by %.1f days",
                whose,
                seconds < 0 ? "back" : "ahead",
                Math.abs(seconds) / (double) Duration.ofDays(1).toSeconds());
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
