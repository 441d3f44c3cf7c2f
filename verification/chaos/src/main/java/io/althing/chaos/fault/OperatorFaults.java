package io.althing.chaos.fault;

import io.althing.chaos.cluster.ChaosCluster;
import io.althing.chaos.cluster.MemberProcess;
import io.althing.testkit.peer.MemberClient;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.Polling;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The maintenance that operators do on a healthy cluster.
final class OperatorFaults {
    private static final Duration EXIT_LIMIT = Duration.ofSeconds(60);

    private OperatorFaults() {}

    private static long id(MemberProcess member) throws IOException {
        return member.client
                .raftView()
                .orElseThrow(() -> new IOException(member.name() + " does not report its id"))
                .memberId();
    }

    static Fault handOver(MemberProcess leader, MemberProcess next) {
        Fault.Action begin = () -> {
            try {
                leader.client.transferLeadership(id(next));
            } catch (StatusRuntimeException e) {
                throw new IOException("the leadership transfer failed: " + e.getMessage(), e);
            }
        };
        return new Fault(
                "transfer leadership from " + leader.name() + " to " + next.name(), List.of(), begin, () -> {});
    }

    /// The members restart one at a time, the leader last, and each waits until the previous one
    /// serves again. Members that run an older build are upgraded.
    static Fault rollingRestart(ChaosCluster cluster) {
        Fault.Action begin = () -> {
            MemberProcess leader = cluster.awaitLeader();
            List<MemberProcess> order = new ArrayList<>(cluster.members());
            order.remove(leader);
            order.add(leader);
            for (MemberProcess member : order) {
                int code = member.stop();
                if (code != 0) {
                    throw new AssertionError(
                            member.name() + " ended with " + code + " after SIGTERM: " + member.logTail(5));
                }
                cluster.upgrade(member);
                member.start();
                cluster.awaitServing(member);
            }
        };
        return new Fault(
                "restart all members, one after the other",
                List.of(),
                begin,
                () -> cluster.members().forEach(MemberProcess::start));
    }

    /// Removes a member, and adds a new one with an empty disk and another id at the same address.
    static Fault replacement(ChaosCluster cluster, MemberProcess victim) {
        MemberClient other = cluster.member((victim.number + 1) % cluster.size()).client;
        String url = cluster.network().url(victim.number);
        Fault.Action begin = () -> {
            long id = id(victim);
            Polling.await("the cluster removes " + victim.name(), () -> other.removeMember(id));
            if (!Polling.isTrueWithin(EXIT_LIMIT, () -> !victim.isAlive())) {
                throw new AssertionError(victim.name() + " was removed but still runs: " + victim.logTail(5));
            }
            FileTrees.empty(victim.directory());
            victim.addFlags(List.of("--initial-cluster-state=existing"));
        };
        Fault.Action end = () -> {
            Polling.await("the cluster adds a new " + victim.name(), () -> other.addMember(url));
            victim.start();
            Polling.await("the new " + victim.name() + " votes", () -> {
                try {
                    return other.hasVoter(url);
                } catch (StatusRuntimeException _) {
                    return false;
                }
            });
        };
        return new Fault("replace " + victim.name() + " by a new member", List.of(victim), begin, end);
    }
}
