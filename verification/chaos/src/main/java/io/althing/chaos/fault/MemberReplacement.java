package io.althing.chaos.fault;

import io.althing.chaos.cluster.ChaosCluster;
import io.althing.chaos.cluster.MemberClient;
import io.althing.chaos.cluster.MemberProcess;
import io.althing.testkit.process.Polling;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;

/// Removes a member and adds a new one with an empty disk and another id at the same address.
record MemberReplacement(ChaosCluster chaosCluster, MemberProcess victim) implements Fault {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Override
    public String words() {
        return "replace " + victim.name() + " by a new member";
    }

    @Override
    public Set<Integer> harmed() {
        return Set.of(victim.number);
    }

    @Override
    public void begin() throws IOException {
        MemberClient.RaftView raftView =
                victim.client.raftView().orElseThrow(() -> new IOException(victim.name() + " does not report its id"));
        MemberProcess other = other();
        Polling.await(
                "the cluster removes " + victim.name(),
                LIMIT,
                () -> isDone(() -> other.client.removeMember(raftView.memberId())));
        if (!victim.exitsWithin(LIMIT)) {
            throw new AssertionError(victim.name() + " was removed but still runs: " + victim.logTail(5));
        }
        victim.memberDisk.erase();
        victim.joinExistingCluster();
    }

    @Override
    public void end() throws IOException {
        MemberProcess other = other();
        String url = chaosCluster.network().url(victim.number);
        if (!victim.isAlive()) {
            Polling.await(
                    "the cluster adds a new " + victim.name(), LIMIT, () -> isDone(() -> other.client.addMember(url)));
            victim.start();
        }
        Polling.await("the new " + victim.name() + " votes", LIMIT, () -> {
            try {
                return other.client.hasVoter(url);
            } catch (StatusRuntimeException _) {
                return false;
            }
        });
    }

    /// Requests a membership change, and returns whether it is done. An error that says that the
    /// change was already made counts as success, because the response to an earlier attempt may
    /// have been lost.
    private static boolean isDone(Runnable change) {
        try {
            change.run();
            return true;
        } catch (StatusRuntimeException e) {
            String text = String.valueOf(e.getStatus().getDescription());
            return text.contains("member not found") || text.contains("Peer URLs already exists");
        }
    }

    private MemberProcess other() {
        return chaosCluster.member((victim.number + 1) % chaosCluster.size());
    }
}
