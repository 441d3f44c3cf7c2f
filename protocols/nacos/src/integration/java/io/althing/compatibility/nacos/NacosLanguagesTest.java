package io.althing.compatibility.nacos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.DownloadedClient;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Older clients and those of other languages, unchanged, while authentication is on. They run at the same
/// time, as they mostly wait.
///
/// Each program logs in, publishes and reads a file, listens to it, and registers an instance. The test then
/// removes the instance, which the next heartbeat must bring back, and changes the file, which the program
/// must hear of.
@Tag("thorough")
class NacosLanguagesTest {
    private static final Duration WAIT = Duration.ofSeconds(90);
    private static final boolean IS_THOROUGH = Integer.getInteger("althing.effort", 1) > 1;
    private static final Map<String, Future<?>> RUNS = new HashMap<>();
    private static final List<Process> PROCESSES = new CopyOnWriteArrayList<>();

    @TempDir
    private static Path folder;

    private static TestCluster cluster;

    private interface Run {
        void run(String name) throws Exception;
    }

    @BeforeAll
    static void start() throws Exception {
        cluster = NacosSetup.withLeaderWithoutProtocol();
        NacosSetup.turnAuthenticationOn(cluster, LoginProgram.USER, LoginProgram.PASSWORD, "");
        begin("java14", name -> java(ClientVersion.NACOS_1, HeartbeatProgram.class, name));
        begin(
                "java21",
                _ -> ClientVersion.NACOS_2_1.run(PersistentProgram.class, NacosSetup.addresses(cluster), () -> {}));
        begin(
                "sentinel",
                _ -> ClientVersion.NACOS_1.run(SentinelProgram.class, NacosSetup.addresses(cluster), () -> {}));
        begin("python1", name -> script(name, true, Map.of(), ForeignPrograms.pythonWith("nacos"), "http_client.py"));
        begin("node", name -> script(name, true, Map.of(), ForeignPrograms.nodeWith("nacos"), "client.js"));
        begin("node22", name -> {
            String source = Files.readString(copy(name, "client.js"));
            // The package would take the newest versions of its two parts.
            String version = "nacos@2.2.1 nacos-config@2.2.1 nacos-naming@2.1.1";
            run(name, true, new DownloadedClient(folder.resolve(name), "client.js", source, version).program());
        });
        begin("python3", name -> {
            String path = System.getenv().getOrDefault("NACOS_3_PYTHONPATH", "");
            assumeTrue(IS_THOROUGH, "this client starts slowly: -Dalthing.effort=2 runs it");
            assumeTrue(Files.exists(Path.of(path, "v2")), "NACOS_3_PYTHONPATH lacks the client; .ci/run installs it");
            script(name, false, Map.of("PYTHONPATH", path), ForeignPrograms.find("python3"), "grpc_client.py");
        });
        begin("go1", name -> go(name, "", "v1.0.8"));
        begin("go2", name -> go(name, "/v2", "v2.3.2"));
    }

    private static void begin(String name, Run run) {
        var task = new FutureTask<>(() -> {
            run.run(name);
            return true;
        });
        RUNS.put(name, task);
        Thread.ofPlatform().daemon().start(task);
    }

    @AfterAll
    static void stop() {
        PROCESSES.forEach(ChildProgram::kill);
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"java14", "java21", "sentinel", "python1", "python3", "node", "node22", "go1", "go2"})
    void aClientHearsOfChangesAndKeepsItsInstance(String name) throws Throwable {
        try {
            RUNS.get(name).get(IS_THOROUGH ? 15 : 3, TimeUnit.MINUTES);
        } catch (ExecutionException e) {
            throw e.getCause();
        }
    }

    private static void java(ClientVersion version, Class<? extends ClientProgram> program, String name)
            throws Exception {
        version.run(program, NacosSetup.addresses(cluster), () -> disturb(name, true));
    }

    private static Path copy(String name, String file) throws IOException {
        Path target = Files.createDirectories(folder.resolve(name)).resolve(file);
        try (InputStream source = NacosLanguagesTest.class.getResourceAsStream(file)) {
            Files.copy(source, target);
        }
        return target;
    }

    private static void script(String name, boolean beats, Map<String, String> variables, Path runtime, String file)
            throws IOException {
        run(name, beats, ChildProgram.of(runtime, copy(name, file).toString()).environment(variables));
    }

    private static void go(String name, String major, String version) throws IOException {
        assumeTrue(IS_THOROUGH, "Go builds this client slowly: -Dalthing.effort=2 runs it");
        String go = ForeignPrograms.find("go").toString();
        Path source = copy(name, "client.go");
        if (major.isEmpty()) {
            Files.writeString(source, Files.readString(source).replace("/v2/", "/"));
        }
        Files.writeString(
                source.resolveSibling("go.mod"),
                "module client\ngo 1.21\nrequire github.com/nacos-group/nacos-sdk-go" + major + " " + version + "\n");
        ChildProgram.of(go, "build", "-mod=mod", "-o", "client", "client.go")
                .in(source.getParent())
                .limit(Duration.ofMinutes(15))
                .run()
                .orThrow();
        run(name, major.isEmpty(), ChildProgram.of(source.resolveSibling("client")));
    }

    private static void run(String name, boolean beats, ChildProgram client) throws IOException {
        Path errors = folder.resolve(name).resolve("errors.txt");
        client.arguments(NacosSetup.addresses(cluster), LoginProgram.USER, LoginProgram.PASSWORD, name);
        Process program = client.in(errors.getParent()).errorsTo(errors).startPiped();
        PROCESSES.add(program);
        try {
            assertThat(nextStep(program)).as(Files.readString(errors)).isEqualTo("registered");
            disturb(name, beats);
            assertThat(nextStep(program)).as(Files.readString(errors)).isEqualTo("done");
        } finally {
            ChildProgram.kill(program);
        }
    }

    /// Some clients log to standard output.
    private static String nextStep(Process program) throws IOException {
        String line = program.inputReader().readLine();
        while (line != null && !line.matches("registered|done")) {
            line = program.inputReader().readLine();
        }
        return line;
    }

    /// @param beats whether the client sends heartbeats with HTTP
    private static void disturb(String name, boolean beats) {
        String instance = "/v1/ns/instance?namespaceId=shop&ip=10.0.0.1&port=80&serviceName=" + name;
        assertThat(send("GET", instance)).contains("\"ephemeral\":true");
        if (beats) {
            assertThat(send("DELETE", instance)).isEqualTo("ok");
            Polling.await(
                    name + " is registered again",
                    WAIT,
                    () -> send("GET", instance).contains("10.0.0.1"));
        }
        assertThat(send("POST", "/v1/cs/configs?tenant=shop&group=orders&content=a:+%E6%96%B0&dataId=" + name))
                .isEqualTo("true");
    }

    private static String send(String method, String target) {
        String login = "&username=" + LoginProgram.USER + "&password=" + LoginProgram.PASSWORD;
        var request = HttpRequest.newBuilder(
                        URI.create("http://" + NacosSetup.addresses(cluster) + "/nacos" + target + login))
                .method(method, HttpRequest.BodyPublishers.noBody());
        try (var client = HttpClient.newHttpClient()) {
            return client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                    .join()
                    .body();
        }
    }
}
