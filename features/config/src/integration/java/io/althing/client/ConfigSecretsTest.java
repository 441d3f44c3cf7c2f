package io.althing.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import io.althing.client.config.ConfigName;
import io.althing.client.config.ConfigOptions;
import io.althing.client.config.ConfigParser;
import io.althing.store.cluster.FeatureLevel;
import io.althing.testkit.TestCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/// Searches all that a member writes for secrets.
@Timeout(120)
class ConfigSecretsTest {
    private static final String NAMESPACE = "'namespace': {'application': 'orders', 'name': 'application'}";

    /// Of a release, a draft and a canary. No part repeats, so compression leaves them as they are.
    private static final List<String> SECRETS = List.of("Zq7vXk2RpW9j", "Hb4TnY8cLs3G", "Fm6DwK1xVe5Q");

    /// Not secret, in the same three files. They show that the search would find a secret.
    private static final List<String> USERS = List.of("uJ0gBz7NrC2y", "aP9hMt4EoS6i", "Ul3fRd8AqI1w");

    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final Logger althing = (Logger) LoggerFactory.getLogger("io.althing");
    private final Queue<String> log = new ConcurrentLinkedQueue<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            log.add(event.getFormattedMessage() + ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
    };
    private final HttpClient http = HttpClient.newHttpClient();
    private final StringBuilder responses = new StringBuilder();

    @BeforeEach
    void recordLog() {
        appender.start();
        root.addAppender(appender);
        althing.setLevel(Level.DEBUG);
    }

    @AfterEach
    void close() {
        althing.setLevel(null);
        root.detachAppender(appender);
        http.close();
    }

    @Test
    void aSecretIsInNoFileLogSnapshotBackupOrResponseForTheConsole(@TempDir Path folder) throws Exception {
        Path keys = masterKeys(folder);
        var snapshot = new ByteArrayOutputStream();
        try (TestCluster cluster = TestCluster.start(
                        1,
                        "--secret-keys=file:" + keys,
                        "--data-dir=" + folder.resolve("data"),
                        "--backup-to=" + folder.resolve("backup"),
                        "--backup-interval=100ms",
                        "--backup-full-interval=1s");
                Althing program = cluster.connect()) {
            useConsole(cluster.endpoint(0), program);
            try (var stream = program.maintenance().snapshot()) {
                stream.writeTo(snapshot, _ -> {});
            }
            var backup = cluster.member(0).metrics().backup;
            long index = cluster.member(0).status().appliedIndex();
            // The next full copy may have begun before the changes.
            long fullBackups = backup.fullBackups.sum() + 2;
            Waiting.until(() -> backup.archivedIndex >= index && backup.fullBackups.sum() >= fullBackups);
        }
        assertHasOnlyUsers("the responses", responses.toString());
        assertIsEncrypted("the snapshot", snapshot.toString(ISO_8859_1));
        assertHasOnlyUsers("the data directory", contents(folder.resolve("data")));
        assertHasOnlyUsers("the journal", contents(folder.resolve("data/journal")));
        assertIsEncrypted("the backup", contents(folder.resolve("backup")));
        assertThat(log.toString()).contains("event=").doesNotContain(SECRETS);
    }

    @Test
    void aRequestNumberCannotBeReusedWithOtherContent(@TempDir Path folder) throws Exception {
        try (TestCluster cluster = TestCluster.start(1, "--secret-keys=file:" + masterKeys(folder))) {
            Waiting.until(() -> cluster.member(0).store().membership().featureLevel() >= FeatureLevel.SECOND);
            URI member = cluster.endpoint(0);
            String save = "{'request': 6, " + NAMESPACE + ", 'file': {'format': 'PROPERTIES', 'text': 'a=1'}}";
            assertOnlyRepeats(member, "configs/save-draft", save, save.replace("a=1", "a=2"));
            String publish = "{'request': 7, 'configs': [{" + NAMESPACE + ", " + file(0) + "}]}";
            assertOnlyRepeats(member, "configs/publish", publish, publish.replace(SECRETS.get(0), SECRETS.get(1)));
        }
    }

    private void assertOnlyRepeats(URI member, String method, String request, String other) throws Exception {
        String first = post(member, method, request);
        assertThat(post(member, method, request)).isEqualTo(first);
        assertThatThrownBy(() -> post(member, method, other)).hasMessageContaining("had other content");
    }

    private static Path masterKeys(Path folder) throws IOException {
        Path file = Files.writeString(
                folder.resolve("keys"), "2020-01-01 " + Base64.getEncoder().encodeToString(new byte[32]));
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    private void useConsole(URI member, Althing program) throws Exception {
        post(member, "configs/publish", "{'configs': [{" + NAMESPACE + ", " + file(0) + "}]}");
        var view = program.configs()
                .subscribe(
                        ConfigName.of("orders", "application"),
                        ConfigParser.items(),
                        ConfigOptions.defaults().client("pod-1"));
        assertThat(view.get()).containsEntry("password", SECRETS.get(0));
        String released = program.configAdmin()
                .history(view.name(), 0, 1)
                .await()
                .getFirst()
                .file()
                .text();
        String original = "'original': '" + released.replace("\n", "\\n") + "'";
        post(member, "configs/save-draft", "{" + NAMESPACE + ", " + file(1) + ", " + original + "}");
        post(member, "configs/start-canary", "{" + NAMESPACE + ", " + file(2) + ", 'rule': {'percent': 100}}");
        Waiting.until(() -> view.get().get("password").equals(SECRETS.get(2)));
        assertThat(post(member, "configs/list", "{}")).contains("orders");
        assertThat(post(member, "audit/list", "{}")).contains("orders");
        post(member, "configs/describe", "{" + NAMESPACE + "}");
        post(member, "configs/history", "{" + NAMESPACE + "}");
    }

    private static String file(int number) {
        return "'file': {'format': 'PROPERTIES', 'text': 'user=%s\\npassword={althing-encrypt}%s{/althing-encrypt}'}"
                .formatted(USERS.get(number), SECRETS.get(number));
    }

    /// @param json with single quotes
    private String post(URI member, String method, String json) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(member.resolve("/althing/v1/" + method))
                .POST(BodyPublishers.ofString(json.replace('\'', '"')))
                .build();
        var response = http.send(request, BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        responses.append(response.body());
        return response.body();
    }

    private static String contents(Path folder) throws IOException {
        var all = new StringBuilder();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                all.append(Files.readString(file, ISO_8859_1));
            }
        }
        return all.toString();
    }

    private static void assertIsEncrypted(String place, String text) {
        assertThat(text.startsWith("ALTHENC")).as(place).isTrue();
        assertThat(Stream.concat(SECRETS.stream(), USERS.stream()).filter(text::contains))
                .as(place)
                .isEmpty();
    }

    private static void assertHasOnlyUsers(String place, String text) {
        assertThat(SECRETS.stream().filter(text::contains)).as(place).isEmpty();
        assertThat(USERS.stream().filter(text::contains)).as(place).containsExactlyElementsOf(USERS);
    }
}
