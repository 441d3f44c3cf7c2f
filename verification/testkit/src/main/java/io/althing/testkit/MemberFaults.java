package io.althing.testkit;

import io.althing.node.environment.Environment;
import io.althing.raft.membership.MemberId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Injects faults into the threads, network and wall clock of one member. Each start of the member
/// gets a new instance.
final class MemberFaults {
    private final ThreadPause threadPause = new ThreadPause();
    private @Nullable FaultyNetwork network;

    /// How many milliseconds the member's wall clock is ahead of the real time; negative if it is
    /// behind.
    volatile long clockErrorMillis;

    /// Wraps the member's real environment in one that is subject to these faults.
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
                threadPause.around(real.journalEnd()),
                threadPause.around(real.apply()),
                threadPause.around(real.leases()),
                threadPause.around(real.background()),
                threadPause.around(real.readers()),
                real.fatalErrorHandler(),
                real.metrics(),
                real.condition(),
                real.modules());
    }

    void pause() {
        threadPause.begin();
    }

    void resume() {
        threadPause.end();
    }

    /// Sets the faults of the link from this member to `peer`.
    void link(MemberId peer, FaultyNetwork.Link link) {
        Objects.requireNonNull(network).link(peer, link);
    }
}
