package io.althing.platform.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.SoloMember;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class LeaderLossMonitorTest {
    @Test
    void aPauseOfTheProcessDoesNotCountAsTimeWithoutALeader() throws Exception {
        try (var member = new SoloMember();
                var timers = Executors.newSingleThreadScheduledExecutor()) {
            var monitor = LeaderLossMonitor.start(member, timers);

            Future<Future<Boolean>> isLost = timers.submit(() -> {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5 * SoloMember.ELECTION_TIMEOUT_MILLIS));
                member.leaderId = 0;
                // It runs after all checks that became due during the pause.
                return timers.submit(monitor::isLeaderLost);
            });

            assertThat(isLost.get().get()).isFalse();
        }
    }
}
