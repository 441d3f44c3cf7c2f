package io.althing.compatibility.apollo;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigName;
import io.althing.platform.authentication.PasswordHasher;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.User;
import io.althing.store.command.AuthChange;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.DownloadedClient;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.RunningProgram;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An old client and those of other languages, unchanged. Each prints an item, and prints it again after the
/// next release. Those that can sign use an access key as Apollo has issued it.
@Tag("thorough")
class ApolloLanguagesTest {
    private static final String KEY = "df23df3f59884980844ff3dada30fa97";

    private static TestCluster cluster;
    private static Althing root;

    @TempDir
    Path folder;

    @BeforeAll
    static void start() throws Exception {
        cluster =
                TestCluster.inJvm(1, "--bcrypt-cost=4").withProtocols("apollo").startAll();
        try (Althing althing = cluster.connect()) {
            althing.kv().put("apollo-access-key/default/orders/1", KEY).await();
        }
        var hash = new CompletableFuture<String>();
        try (var hasher = new PasswordHasher(4, Thread::new)) {
            hasher.hash("1", hash::complete);
            write(new AuthChange.AddUser("root", hash.get(60, TimeUnit.SECONDS)));
        }
        var own = KeyRange.prefix(Bytes.utf8("config/default/orders/"));
        write(new AuthChange.GrantRole("root", "root"));
        write(new AuthChange.AddUser("orders", ""));
        write(new AuthChange.AddRole("orders"));
        write(new AuthChange.GrantPermission("orders", new RangePermission(RangePermission.Access.READ, own)));
        write(new AuthChange.GrantRole("orders", "orders"));
        write(new AuthChange.Enable(Bytes.utf8("key")));
        root = cluster.connect(AlthingOptions.defaults().login("root", "1"));
    }

    private static void write(AuthChange change) {
        var applied = new CompletableFuture<Object>();
        cluster.member(0).write(change.onBehalfOf(Caller.of("root")), applied::complete);
        assertThat(applied.join()).asString().doesNotContain("Failed");
    }

    @AfterAll
    static void stop() {
        root.close();
        cluster.close();
    }

    @Test
    void java19() throws IOException {
        String old = Path.of("target", "apollo-1").toAbsolutePath() + File.separator + "*";
        String others = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !entry.matches(".*/apollo-(client|core)-[^/]*"))
                .map(entry -> Path.of(entry).toAbsolutePath().toString())
                .collect(Collectors.joining(File.pathSeparator));

        follows(ChildProgram.jdk("java", "-cp", old + File.pathSeparator + others, ListeningProgram.class.getName())
                .shortLived());
    }

    @Test
    void python() throws IOException {
        follows(ChildProgram.of(ForeignPrograms.pythonWith("pyapollo").toString(), copy("client.py")));
    }

    @Test
    void node() throws IOException {
        followsWithoutKey(
                ChildProgram.of(ForeignPrograms.nodeWith("ctrip-apollo").toString(), copy("client.js")));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            client.go,         github.com/apolloconfig/agollo/v4 v4.1.1
            client.go,         github.com/apolloconfig/agollo/v5 v5.0.0
            client.js,         ctrip-apollo@4.1.3
            waiting_client.py, apollo-python==1.1.5 loguru==0.7.2 pyyaml==6.0.2
            """)
    void downloaded(String file, String version) throws IOException {
        var client = new DownloadedClient(folder, file, Files.readString(Path.of(copy(file))), version);
        if (file.endsWith(".js")) {
            followsWithoutKey(client.program());
        } else {
            follows(client.program());
        }
    }

    private void followsWithoutKey(ChildProgram client) throws IOException {
        String anonymous = User.ANONYMOUS_PREFIX + "apollo";
        write(new AuthChange.AddUser(anonymous, ""));
        write(new AuthChange.GrantRole(anonymous, "orders"));
        try {
            follows(client);
        } finally {
            write(new AuthChange.DeleteUser(anonymous));
        }
    }

    private String copy(String name) throws IOException {
        try (InputStream source = ApolloLanguagesTest.class.getResourceAsStream(name)) {
            Files.copy(source, folder.resolve(name));
        }
        return folder.resolve(name).toString();
    }

    private void follows(ChildProgram client) throws IOException {
        client.arguments("http://127.0.0.1:" + cluster.protocolPort(0, "apollo"), KEY);
        publish("timeout=1");
        try (RunningProgram program =
                client.in(folder).limit(Duration.ofSeconds(90)).start()) {
            await(program, "timeout=1");
            publish("timeout=2");
            await(program, "timeout=2");
        }
    }

    private static void publish(String text) {
        var file = new ConfigFile(ConfigFile.Format.PROPERTIES, text);
        var name = ConfigName.of("orders", "application");
        root.configAdmin()
                .publish(List.of(new ConfigAdmin.Publication(name, file, ConfigAdmin.ANY)), "")
                .await();
    }

    private static void await(RunningProgram program, String line) throws IOException {
        program.await("print " + line, () -> program.output().lines().anyMatch(line::equals));
        assertThat(program.process().isAlive()).as(program.output()).isTrue();
    }
}
