package io.althing.chaos.fault;

import io.althing.chaos.cluster.ChaosCluster;
import io.althing.chaos.cluster.MemberProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Restarts all members as an operator does: one after the other, the leader last, each when the
/// one before serves again. Members with an older program are upgraded.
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
