package io.althing.compatibility.terraform;

import static io.althing.compatibility.terraform.HttpBackendTest.lockInfo;
import static io.althing.compatibility.terraform.HttpBackendTest.state;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.althing.api.v1.AppendJournalRequest;
import io.althing.api.v1.StacksGrpc;
import io.althing.api.v1.UploadStateRequest;
import io.althing.client.rpc.RetryMode;
import io.althing.client.stack.HeldStackLock;
import io.althing.feature.stacks.state.StackModule;
import io.althing.feature.stacks.state.StackTables;
import io.althing.feature.stacks.state.StackTables.Sealed;
import io.althing.store.cluster.FeatureLevel;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.InflaterInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Encryption at rest, and permissions.
@Tag("extended")
class SecuredBackendTest {
    private static final String PATH = "/terraform/state/shop";

    @Test
    void statesAreEncryptedFollowANewMasterKeyAndNeedPermissions(@TempDir Path folder) throws IOException {
        Path keys = Files.writeString(folder.resolve("keys"), StackCluster.masterKey("2020-01-01"));
        try (var cluster = new StackCluster(
                TestCluster.start(1, "--protocols=terraform", "--bcrypt-cost=4", "--secret-keys=file:" + keys))) {
            try (HeldStackLock lock = cluster.client().stack("shop").lock("apply", Duration.ZERO)) {
                lock.append(List.of("hunter2".getBytes(UTF_8)));
                lock.startRun("apply", "", "plan", List.of());
                assertThat(cluster.send("POST", PATH + "?ID=" + lock.id(), state("x", 1, "hunter2"))
                                .statusCode())
                        .isEqualTo(200);
                var rows = cluster.members().member(0).store().keys(StackModule.NUMBER);
                List<Sealed> stored = Stream.of(StackTables.CHUNKS, StackTables.JOURNAL, StackTables.TEXTS)
                        .flatMap(table -> table.all().values(rows, 10).stream())
                        .toList();
                assertThat(stored).hasSize(3).allMatch(each -> each.isEncrypted() && !isOnlyCompressed(each));
                lock.write(state("x", 1, "hunter2").getBytes(UTF_8), true);
            }

            restartWith(cluster, keys, StackCluster.masterKey("2020-01-01") + StackCluster.masterKey("2020-02-02"));
            Polling.await(
                    "the key is encrypted again",
                    Duration.ofSeconds(60),
                    () -> StackTables.DATA_KEYS
                            .get(cluster.members().member(0).store().keys(StackModule.NUMBER), "shop")
                            .masterKey()
                            .equals("2020-02-02"));
            restartWith(cluster, keys, StackCluster.masterKey("2020-02-02"));
            assertThat(cluster.ctl("state pull shop")).isEqualTo(state("x", 1, "hunter2"));

            checkPermissions(cluster);
        }
    }

    @Test
    void theNumberOfAChunkOrBatchCannotBeReusedWithOtherContent(@TempDir Path folder) throws IOException {
        Path keys = Files.writeString(folder.resolve("keys"), StackCluster.masterKey("2020-01-01"));
        try (var cluster =
                        new StackCluster(TestCluster.start(1, "--protocols=terraform", "--secret-keys=file:" + keys));
                HeldStackLock lock = cluster.client().stack("shop").lock("apply", Duration.ZERO)) {
            Polling.await(
                    "feature level 2",
                    Duration.ofSeconds(60),
                    () -> cluster.members().member(0).store().membership().featureLevel() >= FeatureLevel.SECOND);
            var first = ByteString.copyFromUtf8("first");
            var other = ByteString.copyFromUtf8("other");
            var chunk = UploadStateRequest.newBuilder().setName("shop").setUpload("u");
            assertOnlyRepeats(
                    cluster,
                    StacksGrpc.getUploadMethod(),
                    chunk.setData(first).build(),
                    chunk.setData(other).build());
            var batch = AppendJournalRequest.newBuilder()
                    .setName("shop")
                    .setLockId(lock.id())
                    .setBatch(1);
            assertOnlyRepeats(
                    cluster,
                    StacksGrpc.getAppendJournalMethod(),
                    batch.addRecords(first).build(),
                    batch.setRecords(0, other).build());
        }
    }

    private static <Q> void assertOnlyRepeats(StackCluster cluster, MethodDescriptor<Q, ?> method, Q request, Q other) {
        var network = cluster.client().shards().network();
        Consumer<Q> send = each -> network.await(network.send(List.of(), method, each, RetryMode.WRITE));
        send.accept(request);
        send.accept(request);
        assertThatThrownBy(() -> send.accept(other)).hasMessageContaining("other content");
    }

    private static boolean isOnlyCompressed(Sealed sealed) {
        try (var in =
                new InflaterInputStream(new ByteArrayInputStream(sealed.bytes().array()))) {
            return in.readAllBytes().length > 0;
        } catch (IOException _) {
            return false;
        }
    }

    private static void restartWith(StackCluster cluster, Path keys, String content) throws IOException {
        cluster.members().stop(0);
        Files.writeString(keys, content);
        cluster.members().restart(0);
        cluster.members().leader();
    }

    private static void checkPermissions(StackCluster cluster) {
        var access = cluster.client().access();
        for (String user : List.of("root", "ann", "bob", "admin", "eve")) {
            access.addUser(user, "secret").await();
            cluster.ctl("role add " + user);
            cluster.ctl("user grant-role " + user + " " + user);
        }
        cluster.ctl("role grant-permission ann readwrite stacks/state/shop");
        cluster.ctl("role grant-permission bob readwrite stacks/state/shop");
        cluster.ctl("role grant-permission admin write stacks/admin/shop");
        cluster.ctl("auth enable");

        assertThat(cluster.send("GET", PATH, "").statusCode()).isEqualTo(401);
        assertThat(send(cluster, "eve", "GET", "", "")).isEqualTo(403);
        assertThat(send(cluster, "eve", "LOCK", "", lockInfo("e"))).isEqualTo(403);
        assertThat(send(cluster, "ann", "LOCK", "", lockInfo("a"))).isEqualTo(200);
        // The id is no secret.
        assertThat(send(cluster, "bob", "POST", "?ID=a", state("x", 2, "two"))).isEqualTo(423);
        assertThat(send(cluster, "bob", "UNLOCK", "", lockInfo("a"))).isEqualTo(409);
        assertThat(send(cluster, "bob", "UNLOCK", "", "{\"ID\":\"a\"}")).isEqualTo(403);
        assertThat(send(cluster, "ann", "UNLOCK", "", "")).isEqualTo(403);
        assertThat(send(cluster, "ann", "POST", "?ID=a", state("x", 2, "two"))).isEqualTo(200);
        assertThat(send(cluster, "ann", "UNLOCK", "", "{\"ID\":\"a\"}")).isEqualTo(200);
        assertThat(send(cluster, "bob", "LOCK", "", lockInfo("b"))).isEqualTo(200);
        assertThat(send(cluster, "admin", "UNLOCK", "", "")).isEqualTo(200);
        assertThat(cluster.ctl("audit --user root:secret")).containsPattern("admin .*state.unlock +shop");
    }

    private static int send(StackCluster cluster, String user, String method, String query, String body) {
        String login = Base64.getEncoder().encodeToString((user + ":secret").getBytes(UTF_8));
        return cluster.send(method, PATH + query, body, "Authorization", "Basic " + login)
                .statusCode();
    }
}
