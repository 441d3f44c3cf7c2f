package io.althing.acceptance.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.althing.acceptance.Requests;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ServerProgram;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.gaul.s3proxy.auth.AuthenticationType;
import org.gaul.s3proxy.junit.S3ProxyExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/// A real member writes backups to an S3 server that checks signatures.
@Tag("thorough")
class S3BackupTest {
    private static final String USER = "access";
    private static final String SECRET = "secret-of-the-bucket";
    private static final String PLACE = "s3://vault/of/ours";
    private static final int WRITES = 200;

    @RegisterExtension
    static final S3ProxyExtension SERVER = S3ProxyExtension.builder()
            .withCredentials(AuthenticationType.AWS_V4, USER, SECRET)
            .build();

    @TempDir
    Path root;

    private static void makeBucket() {
        try (S3Client client = S3Client.builder()
                .endpointOverride(SERVER.getUri())
                .forcePathStyle(true)
                .region(Region.US_EAST_1)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(USER, SECRET)))
                .build()) {
            client.createBucket(request -> request.bucket("vault"));
        }
    }

    private static String run(List<String> arguments) throws IOException {
        return ServerProgram.ofProperty()
                .command(arguments)
                .environment(credentials())
                .run()
                .output();
    }

    private static Map<String, String> credentials() {
        return Map.of("AWS_ACCESS_KEY_ID", USER, "AWS_SECRET_ACCESS_KEY", SECRET);
    }

    private static List<String> from(String... more) {
        List<String> flags = new ArrayList<>(
                List.of("--from", PLACE, "--s3-endpoint", SERVER.getUri().toString(), "--s3-region", "us-east-1"));
        flags.addAll(List.of(more));
        return flags;
    }

    private static List<String> command(List<String> words, List<String> flags) {
        List<String> all = new ArrayList<>(words);
        all.addAll(flags);
        return all;
    }

    @Test
    void aClusterIsRestoredFromABucket() throws IOException {
        makeBucket();
        try (TestCluster cluster = TestCluster.ofProcesses(
                Files.createDirectory(root.resolve("first")),
                1,
                "--backup-to",
                PLACE,
                "--backup-s3-endpoint",
                SERVER.getUri().toString(),
                "--backup-s3-region",
                "us-east-1",
                "--backup-interval",
                "200ms")) {
            credentials().forEach(cluster::withEnvironment);
            cluster.startAll();
            ManagedChannel channel = Requests.connect(cluster.clientPort(0));
            for (int i = 0; i < WRITES; i++) {
                KVGrpc.newBlockingStub(channel)
                        .put(PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8("k" + i))
                                .setValue(ByteString.copyFromUtf8("v" + i))
                                .build());
            }
            channel.shutdownNow();
            long applied = cluster.metric(0, "etcd_server_proposals_applied_total");
            Polling.await(
                    "all entries are archived" + cluster.logs(),
                    () -> cluster.metric(0, "althing_backup_archived_index") >= applied);
            // The archived index rises as soon as a full copy begins.
            Polling.await("a complete full copy", () -> cluster.metric(0, "althing_backup_fulls_total") > 0);
            assertThat(Files.readString(cluster.log(0))).doesNotContain(SECRET);
            checkStandby(applied);
        }
        assertThat(run(command(List.of("ctl", "backup", "verify"), from()))).contains("All hashes match.");
        assertThat(restoredCount()).isEqualTo(WRITES);
    }

    private void checkStandby(long index) throws IOException {
        try (TestCluster standby = TestCluster.ofProcesses(
                Files.createDirectory(root.resolve("standby")),
                1,
                "--standby-of=" + PLACE,
                "--standby-s3-endpoint=" + SERVER.getUri(),
                "--standby-s3-region=us-east-1")) {
            credentials().forEach(standby::withEnvironment);
            standby.startAll();
            Polling.await(
                    "the standby has the primary's state hash",
                    () -> standby.metric(0, "althing_standby_checked_index") >= index);
        }
    }

    private long restoredCount() throws IOException {
        try (TestCluster cluster = TestCluster.ofProcesses(Files.createDirectory(root.resolve("second")), 1)) {
            cluster.withToken("restored");
            List<String> flags = cluster.flags(0);
            List<String> place = new ArrayList<>();
            for (int at = 0; at < flags.size(); at += 2) {
                String flag = flags.get(at);
                if (!flag.contains("client-urls") && !flag.startsWith("--listen")) {
                    place.addAll(flags.subList(at, at + 2));
                }
            }
            assertThat(run(command(List.of("ctl", "snapshot", "restore"), from(place.toArray(String[]::new)))))
                    .contains("restored member m0");
            cluster.startAll();
            ManagedChannel channel = Requests.connect(cluster.clientPort(0));
            try {
                return KVGrpc.newBlockingStub(channel)
                        .range(RangeRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8("k"))
                                .setRangeEnd(ByteString.copyFromUtf8("l"))
                                .setCountOnly(true)
                                .build())
                        .getCount();
            } finally {
                channel.shutdownNow();
            }
        }
    }
}
