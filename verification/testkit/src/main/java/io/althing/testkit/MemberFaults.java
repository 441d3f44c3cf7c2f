package io.althing.testkit;

import io.althing.node.environment.Environment;
import io.althing.raft.membership.MemberId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The faults of one member, from its start to its stop. It controls the member's threads and
/// network.
final class MemberFaults {
    private final ThreadPause threadPause = new ThreadPause();
    private @Nullable FaultyNetwork network;

    /// How far the wall clock is ahead.
    volatile long clockErrorMillis;

    /// Returns the environment for the member.
    Environment around(Environment real) {
        FaultyNetwork own = new FaultyNetwork(real.peerNetwork(), real.core());
        network = own;
        return new Environment(
                real.monotonicClock(),
                () -> real.wallClock().millis() + clockErrorMillis,
                real.random(),
                real.disk(),
                real.engines(),
                own,
                threadPause.around(real.core()),
                threadPause.around(real.journal()),
                threadPause.around(real.apply()),
                threadPause.around(real.leases()),
                threadPause.around(real.background()),
                threadPause.around(real.readers()),
                real.fatalErrorHandler(),
                real.metrics(),
                real.modules());
    }

    void pause() {
        threadPause.begin();
    }

    void resume() {
        threadPause.end();
    }

    /// @param peer the other end of the link
    void link(MemberId peer, FaultyNetwork.Link link) {
        Objects.requireNonNull(network).link(peer, link);
    }
}
