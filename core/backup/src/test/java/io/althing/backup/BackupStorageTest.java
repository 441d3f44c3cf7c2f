package io.althing.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.althing.backup.storage.BackupStorage;
import io.althing.backup.storage.DirectoryStorage;
import io.althing.backup.storage.StorageLocation;
import io.althing.node.encryption.FileCipher;
import io.althing.node.encryption.TestKeys;
import io.althing.node.metrics.ArchiveMetrics;
import io.althing.node.request.ScriptedLog;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.StateMachineModules;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.gaul.s3proxy.auth.AuthenticationType;
import org.gaul.s3proxy.junit.S3ProxyExtension;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/// The contract of all storages, tested on a disk and on an S3 server that checks signatures.
class BackupStorageTest {
    abstract static class StorageContract {
        abstract BackupStorage storage() throws IOException;

        @Test
        void objectsAreReadAndListedByName() throws IOException {
            try (BackupStorage storage = storage()) {
                byte[] large = new byte[3 << 20];
                new Random(5).nextBytes(large);
                assertThat(storage.list("", "")).isEmpty();
                for (String name : List.of("c/log/2", "c/log/10", "c/log/1", "c/full/7/part-1", "d/log/1")) {
                    assertThat(storage.write(name, name.getBytes(StandardCharsets.UTF_8)))
                            .isTrue();
                }
                assertThat(storage.write("c/large", large)).isTrue();
                assertThat(storage.read("c/large", large.length)).isEqualTo(large);
                assertThat(names(storage.list("", "")))
                        .containsExactly("c/full/7/part-1", "c/large", "c/log/1", "c/log/10", "c/log/2", "d/log/1");
                assertThat(names(storage.list("c/log/", "c/log/1"))).containsExactly("c/log/10", "c/log/2");
                assertThat(names(storage.list("c/log/", "c/log/2"))).isEmpty();
                assertThat(names(storage.list("e/", ""))).isEmpty();
                assertThat(storage.list("c/full/", "").getFirst().sizeBytes()).isEqualTo(15);
            }
        }

        @Test
        void objectsAreNeverOverwritten() throws IOException {
            try (BackupStorage storage = storage()) {
                assertThat(storage.write("c/log/1", new byte[] {1})).isTrue();
                assertThat(storage.write("c/log/1", new byte[] {2})).isFalse();
                assertThat(storage.read("c/log/1", 10)).containsExactly(1);
            }
        }

        @Test
        void aDeletedObjectDoesNotExist() throws IOException {
            try (BackupStorage storage = storage()) {
                storage.write("c/full/7/part-1", new byte[] {1});
                storage.delete("c/full/7/part-1");
                storage.delete("c/full/7/part-1");
                assertThat(storage.list("", "")).isEmpty();
                assertThatThrownBy(() -> storage.read("c/full/7/part-1", 10))
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining("c/full/7/part-1");
                assertThat(storage.write("c/full/7/part-1", new byte[] {2})).isTrue();
            }
        }

        @Test
        void anObjectThatIsTooLargeIsNotRead() throws IOException {
            try (BackupStorage storage = storage()) {
                storage.write("c/log/1", new byte[11]);
                assertThatThrownBy(() -> storage.read("c/log/1", 10))
                        .hasMessageContaining("c/log/1")
                        .hasMessageContaining("larger than any object of a backup");
            }
        }

        private static List<String> names(List<BackupStorage.StoredObject> stored) {
            return stored.stream().map(BackupStorage.StoredObject::name).toList();
        }
    }

    @Nested
    class InDirectory extends StorageContract {
        @TempDir
        Path root;

        @Override
        BackupStorage storage() {
            return new DirectoryStorage(root.resolve("backups"));
        }

        @Test
        void filesAreReadableByTheirOwnerOnly() throws IOException {
            storage().write("c/log/1", new byte[] {1});
            assertThat(permissions("backups")).isEqualTo("rwx------");
            assertThat(permissions("backups/c/log")).isEqualTo("rwx------");
            assertThat(permissions("backups/c/log/1")).isEqualTo("rw-------");
        }

        private String permissions(String path) throws IOException {
            return PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve(path)));
        }

        @Test
        void unfinishedFilesAreIgnored() throws IOException {
            BackupStorage storage = storage();
            storage.write("c/log/1", new byte[] {1});
            Files.write(root.resolve("backups/c/log/2.part"), new byte[] {9});
            assertThat(storage.list("", "")).hasSize(1);
            assertThat(storage.write("c/log/2", new byte[] {2})).isTrue();
            assertThat(storage.read("c/log/2", 10)).containsExactly(2);
        }

        @Test
        void namesOutsideTheDirectoryAreRefused() {
            assertThatThrownBy(() -> storage().read("../x", 10))
                    .hasMessageContaining("invalid name of a backup object");
            assertThatThrownBy(() -> storage().write("c/../../x", new byte[1])).isInstanceOf(IOException.class);
        }

        @Test
        void aWriteErrorNamesTheFile() throws IOException {
            Files.write(root.resolve("backups"), new byte[1]);
            assertThatThrownBy(() -> storage().write("c/log/1", new byte[] {1}))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("cannot write " + root.resolve("backups"));
        }
    }

    @Nested
    class InS3 extends StorageContract {
        @RegisterExtension
        static final S3ProxyExtension SERVER = S3ProxyExtension.builder()
                .withCredentials(AuthenticationType.AWS_V4, "access", "secret")
                .build();

        private static final String MORE =
                "<IsTruncated>true</IsTruncated><NextContinuationToken>second</NextContinuationToken>";

        private static int buckets;

        /// Each test has its own.
        private final String bucket = "storage" + buckets++;

        @BeforeEach
        void makeBucket() {
            // The SDK finds the credentials here; the environment of this process cannot be
            // changed.
            System.setProperty("aws.accessKeyId", "access");
            System.setProperty("aws.secretAccessKey", "secret");
            try (S3Client client = S3Client.builder()
                    .endpointOverride(SERVER.getUri())
                    .forcePathStyle(true)
                    .region(Region.US_EAST_1)
                    .credentialsProvider(
                            StaticCredentialsProvider.create(AwsBasicCredentials.create("access", "secret")))
                    .build()) {
                client.createBucket(request -> request.bucket(bucket));
            }
        }

        @AfterEach
        void forgetCredentials() {
            System.clearProperty("aws.accessKeyId");
            System.clearProperty("aws.secretAccessKey");
        }

        private BackupStorage open(String place, URI endpoint) throws IOException {
            return StorageLocation.of(place, endpoint.toString(), null).open();
        }

        @Override
        BackupStorage storage() throws IOException {
            return open("s3://" + bucket + "/of/first", SERVER.getUri());
        }

        @Test
        void backupsWithDifferentPrefixesAreSeparate() throws IOException {
            try (BackupStorage first = storage();
                    BackupStorage second = open("s3://" + bucket + "/of/second/", SERVER.getUri())) {
                first.write("c/log/1", new byte[] {1});
                assertThat(second.list("", "")).isEmpty();
                assertThat(second.write("c/log/1", new byte[] {2})).isTrue();
                assertThat(first.read("c/log/1", 10)).containsExactly(1);
            }
        }

        /// The server above has a thousand objects in a page, and to write them takes long.
        @Test
        void listingReadsAllPages() throws IOException {
            HttpServer pages = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
            pages.createContext("/", exchange -> {
                boolean isSecond = exchange.getRequestURI().getQuery().contains("continuation-token=second");
                byte[] page =
                        """
                        <ListBucketResult>%s<Contents><Key>of/c/log/%d</Key><Size>1</Size></Contents></ListBucketResult>
                        """.formatted(isSecond ? "" : MORE, isSecond ? 2 : 1).getBytes(StandardCharsets.UTF_8);
                try (exchange) {
                    exchange.sendResponseHeaders(200, page.length);
                    exchange.getResponseBody().write(page);
                }
            });
            pages.start();
            URI endpoint = URI.create("http://127.0.0.1:" + pages.getAddress().getPort());
            try (BackupStorage storage = open("s3://bucket/of", endpoint)) {
                assertThat(StorageContract.names(storage.list("", ""))).containsExactly("c/log/1", "c/log/2");
            } finally {
                pages.stop(0);
            }
        }

        @Test
        void aStoreIsRestoredFromS3() throws Exception {
            ScriptedLog log = new ScriptedLog(7);
            log.elect(2);
            ExecutorService writer = Executors.newSingleThreadExecutor();
            BackupPolicy policy = new BackupPolicy(Duration.ofSeconds(1), Duration.ofDays(1), Duration.ZERO);
            ArchiveMetrics metrics = new ArchiveMetrics();
            FileCipher cipher = FileCipher.of(new TestKeys().with("k1", 1));
            Archiver archiver = new Archiver(log, storage(), cipher, policy, metrics, InstantSource.system(), writer);
            for (int i = 0; i < 10; i++) {
                log.put("key" + i);
                archiver.runOnce();
                writer.submit(() -> {}).get();
            }
            archiver.close();
            writer.shutdown();
            assertThat(metrics.failures.sum()).isZero();
            try (BackupStorage storage = storage()) {
                Backup backup = Backup.in(storage, cipher).getFirst();
                assertThat(BackupVerification.of(backup).faults()).isEmpty();
                RestorePlan plan = RestorePlan.to(new RestorePoint.Latest(), backup.catalog());
                assertThat(plan.segments()).hasSize(9);
                try (RestoredStore restoredStore =
                        RestoredStore.of(backup, plan, new MemoryDirectory(), StateMachineModules.NONE)) {
                    assertThat(restoredStore.store().applied().stateHash())
                            .isEqualTo(log.store().applied().stateHash());
                }
            }
        }

        @Test
        void errorsNameTheProblemWithoutSecrets() throws IOException {
            System.setProperty("aws.secretAccessKey", "guessed");
            try (BackupStorage storage = storage()) {
                assertThatThrownBy(() -> storage.write("c/log/1", new byte[1]))
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining("cannot write s3://" + bucket + "/of/first/c/log/1: ")
                        .hasMessageContaining("403")
                        .message()
                        .doesNotContain("guessed");
            }
            System.setProperty("aws.secretAccessKey", "secret");
            try (BackupStorage storage = open("s3://nowhere", SERVER.getUri())) {
                assertThatThrownBy(() -> storage.list("", "")).hasMessageContaining("cannot list s3://nowhere/: ");
            }
        }
    }

    @Test
    void locationsAreParsed() {
        assertThat(StorageLocation.of("s3://bucket", "", "")).isEqualTo(new StorageLocation("bucket", "", null, null));
        assertThat(StorageLocation.of("s3://bucket/a/b/", null, "eu-1"))
                .isEqualTo(new StorageLocation("bucket", "a/b/", null, "eu-1"));
        assertThat(StorageLocation.of("/var/backups", "", ""))
                .isEqualTo(new StorageLocation(null, "/var/backups", null, null));
        assertThat(StorageLocation.of("s3://b0c", "http://10.1.2.3:9000", "").isUnencrypted())
                .isTrue();
        assertThat(StorageLocation.of("s3://b0c", "http://127.0.0.1:9000", "").isUnencrypted())
                .isFalse();
        assertThat(StorageLocation.of("s3://b0c", "https://10.1.2.3:9000", "").isUnencrypted())
                .isFalse();
        for (String[] wrong : new String[][] {
            {"", "", ""},
            {"gs://bucket", "", ""},
            {"s3://", "", ""},
            {"/var/backups", "https://host", ""},
            {"/var/backups", "", "eu-1"},
            {"s3://bucket", "host:9000", ""}
        }) {
            assertThatThrownBy(() -> StorageLocation.of(wrong[0], wrong[1], wrong[2]))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }
}
