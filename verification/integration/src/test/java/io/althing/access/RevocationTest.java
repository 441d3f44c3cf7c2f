package io.althing.access;

import static io.althing.access.Client.ANONYMOUS;
import static io.althing.access.Client.OTHER_TEAM;
import static io.althing.access.Client.VICTIM;
import static io.althing.access.Client.WITHOUT_RIGHTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.command.AuthChange;
import io.althing.store.data.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// What a client has open ends when its user loses the right to it.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("extended")
class RevocationTest {
    /// The key `other`, as JSON has bytes.
    private static final String KEY = "\"b3RoZXI=\"";

    private static SecuredCluster cluster;
    private static GrpcWire grpc;

    @BeforeAll
    static void start() throws IOException {
        cluster = new SecuredCluster();
        grpc = new GrpcWire(cluster, cluster.clientPort());
    }

    @AfterAll
    static void stop() {
        grpc.close();
        cluster.close();
    }

    private static String send(String request, Client client) throws Exception {
        Wire.Reply reply = grpc.send(request, client);
        assertThat(reply.isOk()).as(reply.text()).isTrue();
        return reply.text();
    }

    private static GrpcWire.Call started(GrpcWire wire, String request, Client client) throws Exception {
        GrpcWire.Call call = wire.open(request, client);
        Wire.Reply first = call.next();
        assertThat(first.isOk()).as(first.text()).isTrue();
        return call;
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (!condition.call()) {
            assertThat(System.nanoTime() - deadlineNanos).as(what).isNegative();
            LockSupport.parkNanos(20_000_000);
        }
    }

    private static String metrics() throws IOException {
        return SecuredCluster.http(cluster.clientPort(), "GET", "/metrics", Map.of(), "")
                .text();
    }

    private static String acquire(Client client, String lock) throws Exception {
        String session =
                send("Sessions/Open {ttl_seconds:600}", client).replaceFirst(".*\"session\":(\"\\d+\").*", "$1");
        return "Locks/Acquire {claimant:{session:" + session + ",owner:" + client.user + "},request:1,resources:[{name:"
                + lock + "}],wait_millis:-1}";
    }

    @Test
    @Order(1)
    void watchesAndWaitingCallsEndWithoutAnyChangeOfTheirData() throws Exception {
        send("Election/Campaign {name:" + KEY + "}", VICTIM);
        send(acquire(VICTIM, "otherlock"), VICTIM);
        var calls = List.of(
                started(grpc, "Watch/Watch {create_request:{key:" + KEY + "}}", OTHER_TEAM),
                started(grpc, "Election/Observe {name:" + KEY + "}", OTHER_TEAM),
                started(grpc, "Locks/Observe {name:otherfree}", OTHER_TEAM),
                grpc.open("Election/Campaign {name:" + KEY + "}", OTHER_TEAM),
                grpc.open(acquire(OTHER_TEAM, "otherlock"), OTHER_TEAM),
                grpc.open("Locks/Await {name:otherlock,until:FREE,wait_millis:-1}", OTHER_TEAM));
        await(
                "three calls wait",
                () -> metrics()
                                .lines()
                                .filter(line -> line.matches("althing_waiting_calls.* 1"))
                                .count()
                        == 3);

        cluster.revokeOtherTeam();

        for (GrpcWire.Call call : calls) {
            assertThat(call.next().text()).containsIgnoringCase("permission").containsIgnoringCase("denied");
        }
        await(
                "the queue of the lock is empty",
                () -> !send("Locks/Look {name:otherlock}", VICTIM).contains("waiting"));
        await(
                "the election has one candidate",
                () -> send("KV/Range {key:" + KEY + ",range_end:\"cA==\"}", VICTIM)
                        .contains("\"count\":\"1\""));
        cluster.grantOtherTeam();
    }

    @Test
    @Order(2)
    void nothingIsDeliveredOrGrantedRightAfterARevocation() throws Exception {
        String held = acquire(VICTIM, "othermutex");
        send(held, VICTIM);
        var watch = started(grpc, "Watch/Watch {create_request:{key:" + KEY + "}}", OTHER_TEAM);
        var waiting = grpc.open(acquire(OTHER_TEAM, "othermutex"), OTHER_TEAM);
        await(
                "the call waits",
                () -> send("Locks/Look {name:othermutex}", VICTIM).contains("waiting"));

        cluster.revokeOtherTeam();
        send("KV/Put {key:" + KEY + "}", VICTIM);
        send(
                held.replace("Acquire", "Release")
                        .replace("request:1", "request:2")
                        .replace(",wait_millis:-1", ""),
                VICTIM);

        assertThat(watch.next().text()).contains("permission denied").doesNotContain("events");
        assertThat(waiting.next().text()).contains("PERMISSION_DENIED");
        await(
                "the lock is free",
                () -> !send("Locks/Look {name:othermutex}", VICTIM).contains("holders"));
        cluster.grantOtherTeam();
    }

    @Test
    @Order(3)
    void streamsAndSessionsEndWithTheirUser() throws Exception {
        try (var rocketMq = new GrpcWire(cluster, cluster.grpcPort("rocketmq"));
                var nacos = new NacosWire(cluster);
                var zooKeeper = new ZooKeeperWire(cluster.port("zookeeper"))) {
            String lease = send("Lease/LeaseGrant {TTL:600}", OTHER_TEAM).replaceFirst(".*\"ID\":(\"\\d+\").*", "$1");
            var renewals = started(grpc, "Lease/LeaseKeepAlive {ID:" + lease + "}", OTHER_TEAM);
            var telemetry = started(
                    rocketMq, "MessagingService/Telemetry {settings:{client_type:PRODUCER,publishing:{}}}", OTHER_TEAM);
            String instance = "\"serviceName\":\"othershop\",\"type\":\"registerInstance\","
                    + "\"instance\":{\"ip\":\"10.0.0.9\",\"port\":1}";
            assertThat(nacos.send("InstanceRequest {" + instance + "}", OTHER_TEAM)
                            .isOk())
                    .isTrue();
            assertThat(zooKeeper
                            .send("CREATE /othernode value acl 1", OTHER_TEAM)
                            .isOk())
                    .isTrue();
            zooKeeper.connect(WITHOUT_RIGHTS);
            assertThat(metrics()).contains("althing_nacos_registrants 1");

            cluster.change(new AuthChange.DeleteUser(OTHER_TEAM.user));

            assertThat(renewals.next().text()).contains("PERMISSION_DENIED");
            assertThat(telemetry.next().text()).startsWith("Status{code=OK");
            await("the instance is not renewed", () -> metrics().contains("althing_nacos_registrants 0"));
            zooKeeper.connect(OTHER_TEAM).setSoTimeout(20_000);
            assertThat(zooKeeper.connect(OTHER_TEAM).getInputStream().read()).isEqualTo(-1);
            assertThat(zooKeeper.send("PING", WITHOUT_RIGHTS).isOk()).isTrue();
        }
    }

    @Test
    @Order(4)
    void metricsWithoutALoginLackOnlyTheSamplesThatNameThingsOfUsers() throws Exception {
        send("Messaging/SaveTopic {topic:{name:orders}}", VICTIM);
        var login = Map.of("Authorization", "Bearer root:" + Client.PASSWORD);
        String all = SecuredCluster.http(cluster.clientPort(), "GET", "/metrics", login, "")
                .text();
        String open = SecuredCluster.http(
                        cluster.clientPort(), "GET", "/metrics", Map.of("Authorization", "Bearer foreign"), "")
                .text();

        var wrong = SecuredCluster.http(
                cluster.clientPort(), "GET", "/metrics", Map.of("Authorization", "Bearer unknown:wrong"), "");

        assertThat(wrong.isOk()).isFalse();
        assertThat(wrong.text()).contains("401", "wrong user or password");
        assertThat(all).contains("topic=\"orders\"");
        assertThat(open).doesNotContain("orders");
        assertThat(series(all).filter(each -> !each.matches(".*[{,](topic|group|user)=.*") && !open.contains(each)))
                .as("add their labels to MetricsAccess if they name nothing of users")
                .isEmpty();
    }

    private static Stream<String> series(String page) {
        return page.lines().skip(1).filter(line -> !line.startsWith("#")).map(line -> line.replaceFirst("\\S+$", ""));
    }

    @Test
    @Order(5)
    void aWatchFromBeforeAuthenticationIsToldToBeginAgain() throws Exception {
        cluster.change(new AuthChange.Disable());
        var watch = started(grpc, "Watch/Watch {create_request:{key:" + KEY + "}}", ANONYMOUS);

        cluster.change(new AuthChange.Enable(Bytes.utf8("another key")));

        assertThat(watch.next().text()).contains("UNAVAILABLE", "authentication was enabled");
    }
}
