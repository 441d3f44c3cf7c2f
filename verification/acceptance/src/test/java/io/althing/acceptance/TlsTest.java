package io.althing.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.server.tls.CommandTls;
import io.althing.server.tls.TestAuthority;
import io.althing.server.tls.TestAuthority.Issued;
import io.althing.server.tls.TestAuthority.Wanted;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ServerProgram;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.GetOption;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Clusters with TLS on all connections, used by third-party clients.
class TlsTest {
    private static final long WRITE_PAUSE_NANOS = 20_000_000;

    /// For commands whose handshake fails: etcdctl tries again until its timeout.
    private static final String BRIEFLY = "--command-timeout=3s";

    @TempDir
    static Path root;

    /// Signs certificates of members and clients; one of the tests replaces it.
    private static TestAuthority authority;

    private static Path trusted;
    private static TestCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        authority = TestAuthority.in(root.resolve("ca"), "ours");
        trusted = root.resolve("trusted.pem");
        Files.copy(authority.certificate(), trusted);
        for (int i = 0; i < 3; i++) {
            issueMember(authority, i);
        }
        cluster = TestCluster.ofProcesses(root, 3, "--bcrypt-cost", "4")
                .withTls(
                        "--cert-file=" + root.resolve("m{i}.pem"),
                        "--key-file=" + root.resolve("m{i}.key"),
                        "--trusted-ca-file=" + trusted,
                        "--client-cert-auth",
                        "--peer-cert-file=" + root.resolve("m{i}.pem"),
                        "--peer-key-file=" + root.resolve("m{i}.key"),
                        "--peer-trusted-ca-file=" + trusted,
                        "--peer-client-cert-auth");
        try {
            cluster.startAll();
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + cluster.logs(), e);
        }
    }

    /// No refused handshake, renewal or restart of any test may put an exception into a log.
    @AfterAll
    static void stopAndCheckTheLogs() {
        if (cluster != null) {
            String logs = log(0) + log(1) + log(2);
            cluster.close();
            assertThat(logs.lines().filter(line -> line.contains("Exception"))).isEmpty();
        }
    }

    /// Replaces a member's certificate files, like a renewal.
    private static void issueMember(TestAuthority by, int i) throws IOException {
        Issued issued = by.issue("m" + i, Wanted.of("m" + i, "localhost", "127.0.0.1"));
        Files.move(issued.key(), root.resolve("m" + i + ".key"), StandardCopyOption.REPLACE_EXISTING);
        Files.move(issued.certificate(), root.resolve("m" + i + ".pem"), StandardCopyOption.REPLACE_EXISTING);
    }

    private String etcdctl(Issued shown, String... arguments) throws IOException {
        return etcdctl(trusted, shown, arguments);
    }

    private String etcdctl(Path authorities, Issued shown, String... arguments) throws IOException {
        List<String> all = new ArrayList<>(List.of("--cacert", authorities.toString()));
        if (shown != null) {
            all.addAll(List.of(
                    "--cert",
                    shown.certificate().toString(),
                    "--key",
                    shown.key().toString()));
        }
        all.addAll(List.of(arguments));
        return new Etcdctl(cluster.tlsUrls()).run(all.toArray(String[]::new));
    }

    private static String log(int i) {
        try {
            return Files.readString(cluster.log(i));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void etcdctlNeedsACertificateOfTheRightAuthority() throws IOException {
        Etcdctl.assumeInstalled();
        TestAuthority others = TestAuthority.in(root.resolve("others"), "theirs");
        Issued client = authority.issue("client", Wanted.of("client"));
        assertThat(etcdctl(client, "put", "k", "v")).isEqualTo("OK\n");
        assertThat(etcdctl(client, "get", "k")).isEqualTo("k\nv\n");
        assertThat(etcdctl(client, "endpoint", "health")).doesNotContain("unhealthy");
        assertThat(etcdctl(client, "member", "list")).contains("https://127.0.0.1:");

        assertThat(etcdctl(null, BRIEFLY, "get", "k")).contains("Error: ").doesNotContain("\nv\n");
        assertThat(etcdctl(others.issue("client", Wanted.of("client")), BRIEFLY, "get", "k"))
                .contains("Error: ")
                .doesNotContain("\nv\n");
        assertThat(etcdctl(others.certificate(), client, BRIEFLY, "get", "k"))
                .as("the client's authority did not sign the members' certificates")
                .contains("Error: ")
                .doesNotContain("\nv\n");
        String all = log(0) + log(1) + log(2);
        assertThat(all).contains("is signed by no authority in " + trusted);
        assertThat(all).contains("event=tls_refused side=client");
    }

    @Test
    void theConsoleShowsMembersThatNeedClientCertificates() throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpRequest look = HttpRequest.newBuilder(URI.create(cluster.url(0) + "/ui/cluster"))
                    .header("content-type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString("{}"))
                    .build();
            String picture =
                    client.send(look, HttpResponse.BodyHandlers.ofString()).body();
            // A member that has just restarted may need too long for its first handshake.
            for (int i = 0; i < 30 && picture.contains("no response within"); i++) {
                picture =
                        client.send(look, HttpResponse.BodyHandlers.ofString()).body();
            }
            assertThat(picture).doesNotContain("\"error\"").contains("\"role\":\"leader\"");
            assertThat(picture.split("\"status\":", -1)).hasSize(1 + 3);
        }
    }

    @Test
    void theCertificateIdentifiesTheUser() throws IOException {
        Etcdctl.assumeInstalled();
        Issued superior = authority.issue("root", Wanted.of("root"));
        Issued ann = authority.issue("ann", Wanted.of("ann"));
        assertThat(etcdctl(superior, "user", "add", "root:secret")).isEqualTo("User root created\n");
        assertThat(etcdctl(superior, "user", "grant-role", "root", "root")).endsWith("to user root\n");
        assertThat(etcdctl(superior, "user", "add", "ann:hers")).isEqualTo("User ann created\n");
        assertThat(etcdctl(superior, "role", "add", "reader")).isEqualTo("Role reader created\n");
        assertThat(etcdctl(superior, "role", "grant-permission", "reader", "read", "a"))
                .isEqualTo("Role reader updated\n");
        assertThat(etcdctl(superior, "user", "grant-role", "ann", "reader")).endsWith("to user ann\n");
        assertThat(etcdctl(superior, "auth", "enable")).isEqualTo("Authentication Enabled\n");

        assertThat(etcdctl(superior, "put", "a", "1")).isEqualTo("OK\n");
        assertThat(etcdctl(ann, "get", "a")).isEqualTo("a\n1\n");
        assertThat(etcdctl(ann, "put", "a", "2")).endsWith("Error: etcdserver: permission denied\n");
        assertThat(etcdctl(ann, "--user", "root:secret", "put", "a", "2")).isEqualTo("OK\n");
        assertThat(etcdctl(superior, "auth", "disable")).isEqualTo("Authentication Disabled\n");
    }

    @Test
    void aMemberWithAWrongCertificateIsRefused() throws IOException {
        TestAuthority others = TestAuthority.in(root.resolve("outsiders"), "ours");
        cluster.stop(2);
        // It has the member's data and address, and trusts the right authority.
        issueMember(others, 2);
        cluster.restart(2);
        String refusal = "event=tls_refused side=peer";
        Polling.await("both members refuse it", () -> log(0).contains(refusal) && log(1).contains(refusal));
        String reason = "the certificate of CN=m2 is signed by no authority in " + trusted;
        Polling.await(reason, () -> log(0).contains(reason));
        assertThat(cluster.page(2, "/health")).doesNotContain("\"true\"");
        cluster.awaitServing(cluster.leader());

        issueMember(authority, 2);
        cluster.awaitServing(2);
    }

    @Test
    @Tag("thorough")
    void statusAndWaitReadySupportCertificates() throws IOException {
        Issued client = authority.issue("client", Wanted.of("client"));
        String[] shown = {
            "--endpoints", String.join(",", cluster.tlsUrls()),
            "--cacert", trusted.toString(),
            "--cert", client.certificate().toString(),
            "--key", client.key().toString(),
            "--timeout", "30"
        };
        assertThat(command("wait-ready", shown)).isEmpty();
        assertThat(command("status", shown)).contains("leader").doesNotContain("unreachable");
        String[] uncertified = {shown[0], shown[1], shown[2], shown[3]};
        assertThat(command("status", uncertified))
                .contains("unreachable (UNAVAILABLE")
                .doesNotContain("leader");
    }

    private static String command(String name, String... arguments) throws IOException {
        List<String> all = new ArrayList<>(List.of(name));
        all.addAll(List.of(arguments));
        return ServerProgram.ofProperty().run(all);
    }

    /// Replaces the authority: first members trust both, then they get certificates of the new one,
    /// then the old one is removed. A jetcd client writes all the time. A member is restarted while
    /// the others have old certificates, and one at the end, because open connections stay.
    @Test
    @Tag("thorough")
    void theAuthorityIsReplacedDuringWrites() throws Exception {
        TestAuthority next = TestAuthority.in(root.resolve("next"), "next");
        Path both = root.resolve("both.pem");
        Files.writeString(both, Files.readString(trusted) + Files.readString(next.certificate()));
        Issued client = authority.issue("client", Wanted.of("client"));
        long before = countWith(client);
        AtomicBoolean isOver = new AtomicBoolean();
        AtomicLong written = new AtomicLong();
        try (Client jetcd = Client.builder()
                .endpoints(cluster.tlsUrls().toArray(String[]::new))
                .sslContext(CommandTls.of(new CommandTls.Files(both, client.certificate(), client.key()), false)
                        .context())
                .build()) {
            CompletableFuture<Void> traffic = CompletableFuture.runAsync(() -> {
                while (!isOver.get()) {
                    put(jetcd, Long.toString(written.get()));
                    written.incrementAndGet();
                    // More writes would only use CPU time.
                    LockSupport.parkNanos(WRITE_PAUSE_NANOS);
                }
            });
            awaitMoreWrites(traffic, written);
            Files.writeString(trusted, Files.readString(both));
            issueMember(next, 0);
            restart(0);
            awaitMoreWrites(traffic, written);
            issueMember(next, 1);
            issueMember(next, 2);
            Files.writeString(trusted, Files.readString(next.certificate()));
            awaitMoreWrites(traffic, written);
            isOver.set(true);
            traffic.get(30, TimeUnit.SECONDS);
        }
        authority = next;
        Issued renewed = next.issue("client", Wanted.of("client"));
        assertThat(countWith(renewed)).isEqualTo(before + written.get());
        restart(1);
        assertThat(countWith(renewed)).isEqualTo(before + written.get());
    }

    private static void restart(int i) throws IOException {
        cluster.stop(i);
        cluster.restart(i);
        cluster.awaitServing(i);
    }

    /// Repeats a write until it succeeds: a stopping member fails outstanding calls.
    private static void put(Client jetcd, String key) {
        ByteSequence bytes = ByteSequence.from(key, StandardCharsets.UTF_8);
        Polling.await("a write of " + key, () -> {
            try {
                jetcd.getKVClient().put(bytes, bytes).get(10, TimeUnit.SECONDS);
                return true;
            } catch (ExecutionException | TimeoutException e) {
                return false;
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private static void awaitMoreWrites(CompletableFuture<Void> traffic, AtomicLong written) {
        long now = written.get();
        Polling.await("writes continue", () -> traffic.isDone() || written.get() >= now + 20);
        assertThat(traffic).isNotDone();
    }

    private long countWith(Issued shown) throws Exception {
        try (Client jetcd = Client.builder()
                .endpoints(cluster.tlsUrls().toArray(String[]::new))
                .sslContext(CommandTls.of(new CommandTls.Files(trusted, shown.certificate(), shown.key()), false)
                        .context())
                .build()) {
            ByteSequence zero = ByteSequence.from(new byte[] {0});
            return jetcd.getKVClient()
                    .get(
                            zero,
                            GetOption.builder()
                                    .withRange(zero)
                                    .withCountOnly(true)
                                    .build())
                    .get(30, TimeUnit.SECONDS)
                    .getCount();
        }
    }
}
