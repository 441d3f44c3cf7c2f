package io.althing.compatibility.seata;

import io.althing.client.transaction.TransactionSummary.State;
import io.althing.testkit.LeaderChoice;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/// A cluster whose members serve Seata's clients.
final class SeataCluster implements AutoCloseable {
    private static final List<String> FLAGS = List.of("--protocols=seata", "--seata-listen-urls=tcp://127.0.0.1:0");

    private final TestCluster members;

    SeataCluster(int size) {
        members = TestCluster.start(size, _ -> FLAGS);
    }

    /// Two members, of which only the follower, the first one, serves Seata's clients.
    static TestCluster withLeaderWithoutProtocol() {
        var members = TestCluster.start(2, member -> member == 0 ? FLAGS : List.of());
        LeaderChoice.move(members, 1);
        return members;
    }

    /// Of the running members, the leader first.
    List<String> addresses() {
        int leader = members.leader();
        return IntStream.range(0, members.size())
                .map(i -> (leader + i) % members.size())
                .filter(members::isRunning)
                .mapToObj(member -> "127.0.0.1:" + members.protocolPort(member, "seata"))
                .toList();
    }

    /// Waits until operators see a branch of a rollback with this text in its last response.
    void awaitFailedRollback(String text) {
        try (var althing = members.connect()) {
            Polling.await(
                    "a rollback has failed with " + text,
                    Duration.ofSeconds(60),
                    () ->
                            althing
                                    .transactionAdmin()
                                    .list(State.ROLLING_BACK, false, "", 100)
                                    .await()
                                    .transactions()
                                    .stream()
                                    .flatMap(each ->
                                            althing.transactions().describe(each.id()).await().branches().stream())
                                    .anyMatch(branch -> branch.answer().contains(text)));
        }
    }

    /// There must be a majority without it.
    void stopLeader() {
        members.stop(members.leader());
    }

    @Override
    public void close() {
        members.close();
    }
}
