package io.althing.compatibility.seata;

import static org.assertj.core.api.Assumptions.assumeThat;

import io.althing.client.transaction.TransactionSummary.State;
import io.althing.testkit.LeaderChoice;
import io.althing.testkit.TestCluster;
import io.althing.testkit.database.DatabaseKind;
import io.althing.testkit.database.DatabaseServer;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// Seata's client for Java, unchanged, with databases of PostgreSQL. The last test stops a member.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SeataClientTest {
    private static DatabaseServer server;
    private static TestCluster cluster;
    private static int databases;

    @BeforeAll
    static void start() throws IOException {
        assumeThat(DatabaseKind.missing(DatabaseKind.POSTGRESQL)).isEmpty();
        server = DatabaseServer.start(DatabaseKind.POSTGRESQL);
        cluster = TestCluster.inJvm(3).withProtocols("seata").startAll();
    }

    @AfterAll
    static void stop() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
        if (server != null) {
            server.close();
        }
    }

    private static List<String> databases(int count) throws Exception {
        List<String> urls = new ArrayList<>();
        try (var connection = DriverManager.getConnection(server.url());
                var statement = connection.createStatement()) {
            for (int i = 0; i < count; i++) {
                String name = "bank" + databases++;
                statement.execute("CREATE DATABASE " + name);
                urls.add(server.url().replace("/althing?", "/" + name + "?"));
            }
        }
        return urls;
    }

    @Test
    @Order(1)
    void transfersBetweenDatabasesAreCommittedAndRolledBack() throws Exception {
        SeataClient.run(TransferProgram.class, cluster.protocolAddresses("seata"), databases(2), () -> {});
    }

    @Test
    @Order(1)
    void aTccActionIsConfirmedAndCancelled() throws Exception {
        SeataClient.run(TccProgram.class, cluster.protocolAddresses("seata"), databases(1), () -> {});
    }

    @Test
    @Order(1)
    void xaBranchesAreCommittedAndRolledBack() throws Exception {
        SeataClient.run(XaProgram.class, cluster.protocolAddresses("seata"), databases(2), () -> {});
    }

    @Test
    @Order(1)
    void applicationsThatKnowOnlyAFollowerAreCalled() throws Exception {
        List<String> follower = List.of(cluster.protocolAddresses("seata").getLast());
        SeataClient.run(FollowerProgram.class, follower, databases(1), () -> awaitFailedRollback("Unretryable"));
    }

    @Test
    @Order(1)
    void sagasOfTheStateMachineEngineAreRetriedAndListedAsTheyEnd() throws Exception {
        SeataClient.run(SagaProgram.class, cluster.protocolAddresses("seata"), databases(1), () -> {});
    }

    @Test
    @Order(1)
    void applicationsAreCalledWhileTheLeaderHasTheProtocolOff() throws Exception {
        try (var members = TestCluster.inJvm(2)
                .withProtocols("seata")
                .withoutProtocolsAt(1)
                .startAll()) {
            LeaderChoice.move(members, 1);
            List<String> follower = List.of("127.0.0.1:" + members.protocolPort(0, "seata"));
            SeataClient.run(TccProgram.class, follower, databases(1), () -> {});
        }
    }

    @Test
    @Order(2)
    void transactionsGoOnWhenTheLeaderStops() throws Exception {
        List<String> addresses = cluster.protocolAddresses("seata");
        List<String> arguments = new ArrayList<>(databases(2));
        arguments.addFirst(addresses.getFirst());
        SeataClient.run(FailoverProgram.class, addresses, arguments, () -> cluster.stop(cluster.leader()));
    }

    /// Waits until operators see a branch of a rollback with this text in its last response.
    private static void awaitFailedRollback(String text) {
        try (var althing = cluster.connect()) {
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
}
