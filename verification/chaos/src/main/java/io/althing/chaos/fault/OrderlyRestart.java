package io.althing.chaos.fault;

import io.althing.chaos.cluster.ChaosCluster;
import io.althing.chaos.cluster.MemberProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// A rolling restart, as an operator does it. The members restart one at a time, the leader last,
/// and each waits until the previous one serves again. Members that run an older build are
/// upgraded.
record OrderlyRestart(ChaosCluster chaosCluster) implements Fault {
    @Override
    public String words() {
        return "restart all members, one after the other";
    }

    @Override
    public Set<Integer> harmed() {
        return Set.of();
    }

    @Override
    public void begin() throws IOException {
        MemberProcess leader = chaosCluster.awaitLeader();
        List<MemberProcess> order = new ArrayList<>(chaosCluster.members());
        order.remove(leader);
        order.add(leader);
        for (MemberProcess memberProcess : order) {
            int code = memberProcess.stop();
            if (code != 0) {
                throw new AssertionError(
                        memberProcess.name() + " ended with " + code + " after SIGTERM: " + memberProcess.logTail(5));
            }
            chaosCluster.upgrade(memberProcess);
            memberProcess.start();
            chaosCluster.awaitServing(memberProcess);
        }
    }

    @Override
    public void end() throws IOException {
        for (MemberProcess memberProcess : chaosCluster.members()) {
            memberProcess.start();
        }
    }
}
