package io.althing.cli;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.althing.api.v1.ConsulKeysGrpc;
import io.althing.api.v1.DatacentersGrpc;
import io.althing.api.v1.Instance;
import io.althing.api.v1.InstanceId;
import io.althing.api.v1.RegisterInstanceRequest;
import io.althing.api.v1.ServicesGrpc;
import io.althing.api.v1.ZnodesGrpc;
import io.althing.client.Althing;
import io.althing.client.Waiting;
import io.althing.client.discovery.InstanceOptions;
import io.althing.client.discovery.ServiceAdmin;
import io.althing.client.kv.Bytes;
import io.althing.testkit.TestCluster;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Continues [EveryFieldTest] for the fields that the SDK cannot set: those that come from another
/// data centre, from clients of other protocols, and from clients that have stopped.
@Timeout(180)
@Tag("extended")
class EveryForeignFieldTest {
    private static TestCluster remote;
    private static TestCluster cluster;
    private static Althing root;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException, InterruptedException {
        remote = TestCluster.start(1, "--datacenter=dc2");
        // Nothing listens at the endpoint of dc3.
        Path file = Files.writeString(
                folder.resolve("datacenters.yaml"),
                "dc2:\n  endpoints: [" + remote.endpoint(0) + "]\ndc3:\n  endpoints: [http://127.0.0.1:1]\n");
        cluster = TestCluster.start(
                1,
                "--bcrypt-cost=4",
                "--follow-datacenters=" + file,
                "--protocols=consul,zookeeper",
                "--consul-listen-urls=tcp://127.0.0.1:0",
                "--zookeeper-listen-urls=tcp://127.0.0.1:0");
        registerAndStopRenewing();
        registerWithConsul();
        for (String command : List.of(
                "role add guests",
                "role grant-permission guests readwrite --prefix /",
                "auth allow-anonymous zookeeper guests")) {
            var ran = CliRunner.of(cluster).run(command.split(" "));
            assertThat(ran.code()).as(ran.err()).isZero();
        }
        FieldTrace.enableAuthentication(cluster);
        root = FieldTrace.connect(cluster, "root");
    }

    /// Registers more instances than may expire at once.
    private static void registerAndStopRenewing() {
        var channel = Grpc.newChannelBuilder(cluster.endpoint(0).getAuthority(), InsecureChannelCredentials.create())
                .build();
        try (Althing owner = cluster.connect()) {
            var lease = owner.leases().grant(ofSeconds(8)).await().keepAlive();
            for (int i = 0; i < 12; i++) {
                var instance = Instance.newBuilder()
                        .setId(InstanceId.newBuilder().setName("mail-" + i))
                        .setService("mail")
                        .setHost("10.0.0.5");
                var _ = ServicesGrpc.newBlockingStub(channel)
                        .register(RegisterInstanceRequest.newBuilder()
                                .setInstance(instance)
                                .setLease(lease.id())
                                .build());
            }
            lease.abandon();
        } finally {
            channel.shutdownNow();
        }
    }

    private static void registerWithConsul() throws IOException, InterruptedException {
        String registration = """
                {"Node": "web-1", "Address": "10.0.0.7", "NodeMeta": {"rack": "r4"},
                 "Service": {"ID": "mail-web", "Service": "mail", "Port": 25},
                 "Check": {"CheckID": "disk", "Name": "Disk", "Status": "warning",
                           "Output": "91 % full", "Notes": "delete old logs"}}
                """;
        putWithConsul("catalog/register", registration);
        String session =
                putWithConsul("session/create", "{\"Name\": \"cron\", \"Node\": \"web-1\", \"NodeChecks\": []}");
        putWithConsul("kv/jobs/lock?flags=7&acquire=" + session.split("\"", -1)[3], "web-1");
    }

    private static String putWithConsul(String path, String body) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + cluster.protocolPort(0, "consul") + "/v1/" + path);
        try (var http = HttpClient.newHttpClient()) {
            var request = HttpRequest.newBuilder(uri).PUT(HttpRequest.BodyPublishers.ofString(body));
            var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            return response.body();
        }
    }

    @AfterAll
    static void stop() {
        root.close();
        cluster.close();
        remote.close();
    }

    private static FieldTrace trace(MethodDescriptor<? extends Message, ? extends Message> method) {
        return new FieldTrace(cluster.endpoint(0), method);
    }

    @Test
    void datacenters() throws IOException {
        try (Althing other = remote.connect()) {
            other.serviceAdmin()
                    .register(InstanceOptions.of("orders", "10.0.0.2", 80).id("one"))
                    .await();
            other.serviceAdmin()
                    .register(InstanceOptions.of("orders", "10.0.0.3", 80).id("two"))
                    .await();
        }
        Waiting.until(() -> {
            var others = root.serviceAdmin().datacenters().await().others();
            return others.size() == 2
                    && others.getFirst().instances() == 2
                    && others.getFirst().age().isPositive()
                    && !others.getLast().problem().isEmpty();
        });

        var found = trace(DatacentersGrpc.getListMethod())
                .unset("a copy can be confirmed in the same millisecond", "others.age_millis")
                .read(sdk -> sdk.serviceAdmin().datacenters().await(), "datacenters");

        assertThat(found.others()).extracting(ServiceAdmin.Datacenter::name).containsExactly("dc2", "dc3");
        assertThat(found.others().getFirst())
                .extracting("hasCopy", "services", "instances")
                .containsExactly(true, 1, 2);
        assertThat(found.others().getLast().hasCopy()).isFalse();
    }

    @Test
    void nodesAndNotesOfConsul() throws IOException {
        var nodes = trace(ServicesGrpc.getListNodesMethod())
                .unset("the checks of a node have none", "nodes.failing.instance")
                .read(sdk -> sdk.serviceAdmin().nodes("").await(), "agents --all");

        assertThat(nodes).filteredOn("name", "web-1").singleElement().satisfies(node -> {
            assertThat(node).extracting("address", "labels").containsExactly("10.0.0.7", Map.of("rack", "r4"));
            assertThat(node.failing())
                    .singleElement()
                    .extracting("title", "output", "notes")
                    .containsExactly("Disk", "91 % full", "delete old logs");
        });
        assertThat(ctl("services show mail")).contains("Disk is warning: 91 % full (delete old logs)");
    }

    @Test
    void keysOfConsul() throws IOException {
        var key = trace(ConsulKeysGrpc.getGetMethod())
                .unset("only a list has folders", "folder")
                .read(sdk -> sdk.consulKeys().get("jobs/lock").await(), "consul get jobs/lock");

        assertThat(key).extracting("value", "flags", "lockIndex").containsExactly(Bytes.of("web-1"), 7L, 1L);
        assertThat(key.session().orElseThrow()).extracting("name", "node").containsExactly("cron", "web-1");
        assertThat(ctl("consul list jobs/"))
                .contains(key.session().orElseThrow().id() + " cron");

        long index = trace(ConsulKeysGrpc.getPutMethod())
                .write(sdk -> sdk.consulKeys()
                        .put("jobs/lock", Bytes.of("web-2"), 8, key.modifyIndex())
                        .await());

        assertThat(root.consulKeys().get("jobs/lock").await())
                .extracting("value", "flags", "modifyIndex", "session")
                .containsExactly(Bytes.of("web-2"), 8L, index, key.session());
    }

    @Test
    void overdueInstances() {
        Waiting.until(
                () -> !root.serviceAdmin().report("mail").await().overdue().isEmpty());

        var report = root.serviceAdmin().report("mail").await();

        assertThat(report.instances())
                .containsAll(report.overdue())
                .anyMatch(each -> each.id().equals("mail-web"));
        assertThat(report.overdue()).noneMatch(each -> each.id().equals("mail-web"));
        assertThat(ctl("services show mail")).contains(" is overdue").doesNotContain("mail-web is overdue");
    }

    private static String ctl(String command) {
        return CliRunner.of(cluster)
                .with("ALTHING_PASSWORD", FieldTrace.PASSWORD)
                .as("root")
                .run(command.split(" "))
                .out();
    }

    // Clients of ZooKeeper may be interrupted while they close; then the test fails.
    @SuppressWarnings("try")
    @Test
    void sessionsOfZooKeeper() throws Exception {
        try (var client = new ZooKeeper("127.0.0.1:" + cluster.protocolPort(0, "zookeeper"), 30_000, _ -> {})) {
            client.create("/owned", new byte[] {1}, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);

            var sessions = trace(ZnodesGrpc.getListSessionsMethod())
                    .read(sdk -> sdk.znodes().sessions().toList(), "zk sessions");

            assertThat(sessions)
                    .singleElement()
                    .extracting("id", "ephemerals")
                    .containsExactly(client.getSessionId(), List.of("/owned"));
            assertThat(root.znodes().get("/owned").await().stat().ephemeralOwner())
                    .isEqualTo(client.getSessionId());
        }
    }
}
