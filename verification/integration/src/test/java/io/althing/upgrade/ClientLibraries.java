package io.althing.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ReleasedVersion;
import io.althing.testkit.soak.SoakClient;
import io.althing.testkit.soak.SoakProgram;
import io.althing.testkit.soak.SoakSession;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/// Runs the [SoakClient] of each protocol in a session that never ends. So each client library must
/// find its way through all restarts by itself.
final class ClientLibraries implements AutoCloseable {
    private static final Pattern LISTEN_FLAG = Pattern.compile("--([\\w-]+-listen-(?:urls|udp))=\\w+://(.*)");
    private static final Duration LIMIT = Duration.ofMinutes(3);

    /// The SDKs of this build need upgraded members. Terraform keeps no connection, so the test runs
    /// it between the restarts.
    private static final Set<String> LEFT_OUT = Set.of("sdk", "tasks", "terraform");

    private final Path rounds;
    private final List<String> names = new ArrayList<>();
    private final List<ChildProgram> programs = new ArrayList<>();
    private final List<Process> processes = new ArrayList<>();

    /// Prepares one process for each module, because the libraries cannot share a class path.
    ClientLibraries(TestCluster cluster, Path folder) throws IOException {
        rounds = Files.createFile(Files.createDirectories(folder).resolve("rounds.txt"));
        try (var modules = Files.newDirectoryStream(ReleasedVersion.CHECKOUT.resolve("verification"), "integration*")) {
            for (Path module : modules) {
                programs.add(clientsIn(module)
                        .jvmOptions(addressProperties(cluster))
                        .jvmOptions(
                                "-Xmx384m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + folder)
                        .jvmOptions(
                                "-D" + SoakSession.ROUNDS_PROPERTY + "=" + rounds,
                                "-D" + SoakSession.ENDLESS_PROPERTY + "=true")
                        .logTo(folder.resolve(module.getFileName() + ".log")));
            }
        }
    }

    private ChildProgram clientsIn(Path module) throws IOException {
        Path classes = module.resolve("target/test-classes");
        Path libraries = module.resolve("target/test-class-path");
        Assumptions.assumeTrue(
                Files.exists(libraries), "the clients are not built: run ./althing test --only UpgradeAndRollbackTest");
        try (Stream<Path> files = Files.walk(classes)) {
            List<String> clients = files.map(file -> classes.relativize(file).toString())
                    .filter(file -> file.endsWith("SoakClient.class"))
                    .map(file -> file.replace(".class", "").replace(File.separatorChar, '.'))
                    .filter(client -> !LEFT_OUT.contains(SoakClient.nameOf(client)))
                    .toList();
            assertThat(clients).as("the clients in %s", module).isNotEmpty();
            clients.forEach(client -> names.add(SoakClient.nameOf(client)));
            String classPath =
                    classes + File.pathSeparator + Files.readString(libraries).strip();
            return ChildProgram.jdk("java", "-cp", classPath, SoakProgram.class.getName())
                    .arguments(clients)
                    .in(module);
        }
    }

    private static String[] addressProperties(TestCluster cluster) {
        var addresses = new TreeMap<String, String>();
        BinaryOperator<String> join = (first, second) -> first + "," + second;
        for (int member = 0; member < cluster.size(); member++) {
            addresses.merge("listen-client-urls", cluster.endpoint(member).getAuthority(), join);
            cluster.flags(member).stream()
                    .map(LISTEN_FLAG::matcher)
                    .filter(Matcher::matches)
                    .forEach(flag -> addresses.merge(flag.group(1), flag.group(2), join));
        }
        return addresses.entrySet().stream()
                .map(each -> "-D" + SoakSession.ADDRESSES_PROPERTY + each)
                .toArray(String[]::new);
    }

    /// Adds the users of the clients, and starts the clients.
    void start(Althing root) throws IOException {
        for (String user : List.of(SoakSession.USER, SoakSession.SDK_USER)) {
            root.access().addUser(user, SoakSession.SDK_PASSWORD).await();
            root.access().grantRole(user, "root").await();
        }
        String token = root.logins()
                .createToken(SoakSession.USER, "app", Duration.ofDays(1))
                .await()
                .secret();
        for (ChildProgram program : programs) {
            processes.add(program.environment(SoakSession.TOKEN_VARIABLE, token)
                    .start()
                    .process());
        }
    }

    /// Waits for two successful rounds of each client, because the first may have begun earlier.
    void awaitRounds() {
        int before = lines().size();
        var stuck = new ArrayList<>(names);
        var _ = Polling.isTrueWithin(LIMIT, () -> {
            List<String> recent = lines().stream().skip(before).toList();
            stuck.removeIf(name ->
                    recent.stream().filter(line -> line.matches(name + " \\d+")).count() >= 2);
            return stuck.isEmpty();
        });
        assertThat(stuck.stream().map(this::lastOutcome))
                .as("the clients that do not work")
                .isEmpty();
    }

    private String lastOutcome(String name) {
        return lines().stream().filter(line -> line.startsWith(name + " ")).reduce(name, (_, later) -> later);
    }

    private List<String> lines() {
        try {
            return Files.readAllLines(rounds);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        processes.forEach(ChildProgram::kill);
    }
}
