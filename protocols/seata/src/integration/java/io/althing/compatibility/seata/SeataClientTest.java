package io.althing.compatibility.seata;

import static org.assertj.core.api.Assumptions.assumeThat;

import io.althing.testkit.database.DatabaseKind;
import io.althing.testkit.database.DatabaseServer;
import java.io.IOException;
import java.sql.DriverManager;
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
    private static SeataCluster cluster;
    private static int databases;

    @BeforeAll
    static void start() throws IOException {
        assumeThat(DatabaseKind.missing(DatabaseKind.POSTGRESQL)).isEmpty();
        server = DatabaseServer.start(DatabaseKind.POSTGRESQL);
        cluster = new SeataCluster(3);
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
        SeataClient.run(TransferProgram.class, cluster.addresses(), databases(2), () -> {});
    }

    @Test
    @Order(1)
    void aTccActionIsConfirmedAndCancelled() throws Exception {
        SeataClient.run(TccProgram.class, cluster.addresses(), databases(1), () -> {});
    }

    @Test
    @Order(1)
    void xaBranchesAreCommittedAndRolledBack() throws Exception {
        SeataClient.run(XaProgram.class, cluster.addresses(), databases(2), () -> {});
    }

    @Test
    @Order(1)
    void applicationsThatKnowOnlyAFollowerAreCalled() throws Exception {
        List<String> follower = List.of(cluster.addresses().getLast());
        SeataClient.run(
                FollowerProgram.class, follower, databases(1), () -> cluster.awaitFailedRollback("Unretryable"));
    }

    @Test
    @Order(1)
    void sagasOfTheStateMachineEngineAreRetriedAndListedAsTheyEnd() throws Exception {
        SeataClient.run(SagaProgram.class, cluster.addresses(), databases(1), () -> {});
    }

    @Test
    @Order(1)
    void applicationsAreCalledWhileTheLeaderHasTheProtocolOff() throws Exception {
        try (var members = SeataCluster.withLeaderWithoutProtocol()) {
            List<String> follower = List.of("127.0.0.1:" + members.protocolPort(0, "seata"));
            SeataClient.run(TccProgram.class, follower, databases(1), () -> {});
        }
    }

    @Test
    @Order(2)
    void transactionsGoOnWhenTheLeaderStops() throws Exception {
        List<String> addresses = cluster.addresses();
        List<String> arguments = new ArrayList<>(databases(2));
        arguments.addFirst(addresses.getFirst());
        SeataClient.run(FailoverProgram.class, addresses, arguments, cluster::stopLeader);
    }
}
