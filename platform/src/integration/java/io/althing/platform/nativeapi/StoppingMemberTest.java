package io.althing.platform.nativeapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.ApplyStep;
import io.althing.node.Member;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import io.althing.store.command.MembershipChange;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// A call of a client hangs until its timeout if the member never replies to the service.
class StoppingMemberTest {
    private final Map<String, Integer> open = new ConcurrentHashMap<>();

    private <T> Consumer<T> reply(String request) {
        open.merge(request, 1, Integer::sum);
        return _ -> open.merge(request, -1, Integer::sum);
    }

    private void sendAll(Member member) {
        member.keepAlive(1, reply("keepAlive"));
        member.timeToLive(1, reply("timeToLive"));
        member.health(reply("health"));
        member.skip(new ApplyStep(1, 0, 0, 0, 0), false, reply("skip"));
        member.awaitLinearizable(reply("read"));
        member.write(new Command.CheckState(), reply("write"));
        member.changeMembers(Caller.ANONYMOUS, new MembershipChange.Promote(1), reply("changeMembers"));
    }

    @Test
    void everyRequestBeforeAndAfterTheStopGetsOneReply() {
        try (var cluster = TestCluster.start(2)) {
            int leader = cluster.leader();
            Member member = cluster.member(1 - leader);
            // Without a leader, the requests are still waiting when the member stops.
            cluster.cut(leader);
            sendAll(member);
            cluster.stop(1 - leader);
            sendAll(member);
            Polling.isTrueWithin(
                    Duration.ofSeconds(20), () -> open.values().stream().allMatch(count -> count == 0));
            assertThat(open).allSatisfy((_, count) -> assertThat(count).isZero());
        }
    }
}
