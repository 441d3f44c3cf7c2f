package io.althing.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.LeaderStreams;
import io.althing.raft.membership.MemberId;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PeerStreamsTest {
    private static final MemberId LEADER = new MemberId(1);
    private static final MemberId FOLLOWER = new MemberId(2);

    private final Queue<Runnable> network = new ArrayDeque<>();
    private final PeerStreams leader =
            new PeerStreams(Runnable::run, (_, frame) -> network.add(() -> this.follower.received(LEADER, frame)), 100);
    private PeerStreams follower =
            new PeerStreams(Runnable::run, (_, frame) -> network.add(() -> leader.received(FOLLOWER, frame)), 200);
    private final Recorder atLeader = new Recorder();
    private final Recorder atFollower = new Recorder();
    private LeaderStreams.Sink requests;
    private LeaderStreams.Sink responses;

    private static final class Recorder implements LeaderStreams.Sink {
        final StringBuilder seen = new StringBuilder();

        @Override
        public void send(byte[] message) {
            seen.append(message[0]);
        }

        @Override
        public void close() {
            seen.append(" closed");
        }
    }

    @BeforeEach
    void openAStream() {
        leader.serve(7, sink -> {
            responses = sink;
            return atLeader;
        });
        follower.leaderIs(LEADER);
        requests = follower.open(7, atFollower);
        requests.send(new byte[] {1});
        assertSeen("1", "");
        responses.send(new byte[] {2});
        assertSeen("1", "2");
    }

    private void assertSeen(String byLeader, String byFollower) {
        while (!network.isEmpty()) {
            network.remove().run();
        }
        assertThat(atLeader.seen).hasToString(byLeader);
        assertThat(atFollower.seen).hasToString(byFollower);
    }

    @Test
    void aLostMessageClosesBothSides() {
        requests.send(new byte[] {3});
        network.clear();
        requests.send(new byte[] {4});
        assertSeen("1 closed", "2 closed");
    }

    @Test
    void aSideThatHasMissedTheEndLearnsOfItWithItsNextMessage() {
        leader.disconnected(FOLLOWER);
        network.clear();
        requests.send(new byte[] {3});
        assertSeen("1 closed", "2 closed");
    }

    @Test
    void onlyAnotherLeaderClosesTheStream() {
        follower.leaderIs(LEADER);
        assertSeen("1", "2");
        follower.leaderIs(null);
        assertSeen("1 closed", "2 closed");
    }

    @Test
    void tenSecondsOfSilenceCloseTheStream() {
        LongStream.rangeClosed(1, 10).map(TimeUnit.SECONDS::toNanos).forEach(leader::tick);
        requests.send(new byte[] {3});
        assertSeen("13", "2");
        LongStream.rangeClosed(11, 20).map(TimeUnit.SECONDS::toNanos).forEach(leader::tick);
        assertSeen("13", "2");
        leader.tick(TimeUnit.SECONDS.toNanos(21));
        assertSeen("13 closed", "2 closed");
    }
}
