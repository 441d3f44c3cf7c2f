package io.althing.compatibility.nacos.migration;

import static io.althing.compatibility.nacos.migration.GeneratedFiles.TENANTS;
import static io.althing.compatibility.nacos.migration.NacosSide.FILE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.compatibility.nacos.migration.GeneratedInstances.Place;
import io.althing.compatibility.nacos.migration.NacosSide.Call;
import io.althing.compatibility.nacos.migration.NacosSide.Name;
import io.althing.platform.differential.Difference;
import io.althing.platform.differential.Differential;
import io.althing.platform.differential.ListedDifferences;
import io.althing.testkit.TestCluster;
import io.althing.testkit.database.DatabaseKind;
import io.althing.testkit.database.DatabaseServer;
import io.althing.testkit.migration.MigrateCtl;
import io.althing.testkit.peer.NacosServer;
import io.althing.testkit.peer.PeerServers;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Writes generated data into the Nacos in `NACOS_HOME`, which runs on MariaDB. Each way of
/// `ctl migrate` then moves the data, and the same client reads both systems.
///
/// Nacos opens a port on all interfaces, so run this test in a network namespace.
@Tag("thorough")
@Timeout(1_200)
class NacosMigrationDifferentialTest {
    private static final Duration SETTLING_LIMIT = Duration.ofSeconds(20);
    private static final String INTENDED = "intended-differences.txt";

    @TempDir
    private static Path folder;

    private static DatabaseServer database;
    private static int databasePort;
    private static PeerServers server;
    private static NacosSide nacos;

    private final ListedDifferences intended = ListedDifferences.read(getClass(), INTENDED);
    private final List<Difference> differences = new ArrayList<>();
    private NacosSide ours;
    private MigrateCtl ctl;
    private MigrateCtl.Running follower;

    /// What a one-time copy reads.
    enum Source {
        SERVER,
        EXPORT,
        FIRST_EXPORT,
        DUMP
    }

    private interface Scenario {
        void run(GeneratedFiles files, GeneratedInstances instances) throws IOException;
    }

    @BeforeAll
    static void start() throws IOException, SQLException {
        assumeTrue(System.getenv("NACOS_HOME") != null, "set NACOS_HOME to a release of Nacos 3.0");
        var missing = DatabaseKind.missing(DatabaseKind.MARIADB);
        assumeTrue(missing.isEmpty(), () -> missing.orElseThrow());
        database = DatabaseServer.start(DatabaseKind.MARIADB);
        databasePort = URI.create(database.url().substring("jdbc:".length())).getPort();
        sql("SET GLOBAL character_set_server = utf8mb4;"
                + Files.readString(NacosServer.home().resolve("conf/mysql-schema.sql")));
        server = NacosServer.start(
                folder.resolve("nacos"),
                "-XX:TieredStopAtLevel=1",
                "--add-opens=java.base/java.lang=ALL-UNNAMED",
                "--add-opens=java.base/java.util=ALL-UNNAMED",
                "-Dnacos.core.auth.admin.enabled=false",
                "-Dnacos.core.api.compatibility.admin.enabled=true",
                "-Dnacos.core.api.compatibility.console.enabled=true",
                "-Dspring.sql.init.platform=mysql",
                "-Ddb.num=1",
                "-Ddb.url.0=jdbc:mysql://127.0.0.1:" + databasePort + "/althing?characterEncoding=utf8&useSSL=false",
                "-Ddb.user.0=althing",
                "-Ddb.password.0=unused");
        nacos = new NacosSide(server.port(0));
        // Without its probes, Nacos keeps the health with which a persistent instance has registered.
        var endProbes = new Call("PUT", "/v3/admin/ns/ops/switches", Map.of("entry", "check", "value", "false"));
        Polling.await(
                "Nacos is ready", () -> nacos.send(endProbes).get("status").equals(200));
    }

    @AfterAll
    static void stop() throws IOException {
        Optional.ofNullable(server).ifPresent(PeerServers::close);
        if (database != null) {
            database.close();
        }
    }

    private static void sql(String statements) throws SQLException {
        try (var connection = DriverManager.getConnection(database.url() + "&allowMultiQueries=true");
                var statement = connection.createStatement()) {
            statement.execute(statements);
        }
    }

    /// Runs each case with a new cluster, and empties Nacos afterwards.
    ///
    /// @param name gives each scenario its own cases
    private void check(String name, Scenario scenario) {
        Differential.<Long>of(Random::nextLong, seed -> {
                    var random = new Random(seed + name.hashCode());
                    var files = new GeneratedFiles(random);
                    var instances = new GeneratedInstances(random);
                    differences.clear();
                    try (var cluster =
                                    TestCluster.inJvm(1).withProtocols("nacos").startAll();
                            var commands = new MigrateCtl(cluster, "")) {
                        ours = new NacosSide(cluster.protocolPort(0, "nacos"));
                        ctl = commands;
                        scenario.run(files, instances);
                    } catch (AssertionError e) {
                        String log = follower == null ? "" : "\nThe follower has printed:\n" + follower.output();
                        differences.add(new Difference(name, "", "no failure", e + log));
                    } finally {
                        // A live migration that has failed leaves Nacos read-only.
                        sql("BEGIN NOT ATOMIC DECLARE CONTINUE HANDLER FOR SQLSTATE '42S02' BEGIN END;"
                                + " UPDATE althing_migration SET closed = 0; END");
                        files.removals().forEach(nacos::send);
                        instances.removals(_ -> true).forEach(nacos::send);
                    }
                    return List.copyOf(differences);
                })
                .allowing(intended)
                .check(1);
    }

    /// Repeats a comparison until it finds only intended differences, and records its last result.
    /// Both the follower and Nacos' caches need some time.
    private void settle(Supplier<List<Difference>> comparison) {
        var uncounted = ListedDifferences.read(getClass(), INTENDED);
        List<Difference> last = new ArrayList<>();
        Polling.isTrueWithin(SETTLING_LIMIT, () -> {
            last.clear();
            last.addAll(comparison.get());
            return last.stream().allMatch(uncounted::allows);
        });
        differences.addAll(last);
    }

    @ParameterizedTest
    @EnumSource
    void aCopyHasTheDataOfNacosAndReportsTheRest(Source source) {
        assumeTrue(
                source != Source.DUMP || ForeignPrograms.lookUp("mariadb-dump").isPresent(), "install mariadb-dump");
        check(source.name(), (files, instances) -> {
            nacos.write(files.initial());
            String tooLong = "x".repeat(GeneratedFiles.CONTENT_LENGTH_MAX + 1);
            nacos.write(List.of(files.publish(new Name("public", "g", "huge"), Map.of("content", tooLong))));
            if (source == Source.SERVER) {
                nacos.write(instances.changes(_ -> true));
                settle(() -> Difference.between(
                        "registration",
                        instances.keys(_ -> true),
                        read(nacos, instances).keySet()));
            }
            copy(source, "", instances);
            // A second run copies changes, but no removals.
            nacos.write(files.changes(false));
            copy(source, " --replace --without-snapshot", instances);
        });
    }

    private void copy(Source source, String options, GeneratedInstances instances) throws IOException {
        String command = "from nacos --to " + ours.address() + options + " ";
        Map<String, Object> expected = new TreeMap<>();
        switch (source) {
            case SERVER -> {
                String output = copy(command + "--from " + nacos.address(), TENANTS, expected);
                assertThat(output)
                        .contains("beta releases and tags")
                        .contains("ephemeral instances ("
                                + instances.keys(Place::isEphemeral).size() + ":");
                Map<String, Object> persistent = read(nacos, instances);
                persistent.keySet().removeAll(instances.keys(Place::isEphemeral));
                differences.addAll(Difference.between("instances", persistent, read(ours, instances)));
            }
            case DUMP -> assertThat(copy(command + dump(), TENANTS, expected)).contains("gray releases (");
            case EXPORT, FIRST_EXPORT -> {
                for (String tenant : TENANTS) {
                    String words = command + export(source, tenant) + " --namespace " + tenant;
                    assertThat(copy(words, List.of(tenant), expected)).contains("beta releases");
                }
            }
        }
        differences.addAll(Difference.between(source + options, expected, ours.files(TENANTS)));
        if (source == Source.SERVER || source == Source.DUMP) {
            differences.addAll(Difference.between("tenants", nacos.tenants(), ours.tenants()));
        }
    }

    /// Runs a command that copies some tenants, and checks that it reports the files that it leaves
    /// out. Adds the other files to `expected`, and returns the output.
    private String copy(String command, List<String> tenants, Map<String, Object> expected) {
        Map<String, Object> files = nacos.files(tenants);
        List<String> encrypted = files.keySet().stream()
                .filter(name -> name.contains("/cipher-"))
                .toList();
        encrypted.forEach(files::remove);
        boolean hasHugeFile = files.remove("public/g/huge") != null;
        String output = ctl.run(encrypted.isEmpty() && !hasHugeFile ? 0 : 3, command);
        if (!encrypted.isEmpty()) {
            assertThat(output).contains("encrypted files (" + encrypted.size() + ":");
        }
        if (hasHugeFile) {
            assertThat(output).contains("huge files (1: public/g/huge)");
        }
        expected.putAll(files);
        return output;
    }

    private static Path export(Source source, String tenant) throws IOException {
        String target = source == Source.EXPORT
                ? FILE + "/export?ids=&namespaceId="
                : NacosSide.FIRST_FILE + "?export=true&ids=&tenant=";
        Path file = folder.resolve("export.zip");
        try (var in = URI.create("http://" + nacos.address() + "/nacos" + target + tenant)
                .toURL()
                .openStream()) {
            Files.copy(in, file, StandardCopyOption.REPLACE_EXISTING);
        }
        return file;
    }

    private static Path dump() throws IOException {
        Path file = folder.resolve("dump.sql");
        ChildProgram.of(ForeignPrograms.find("mariadb-dump"), "--no-defaults", "-h127.0.0.1", "-P" + databasePort)
                .arguments("--result-file=" + file, "althing")
                .run()
                .orThrow();
        return file;
    }

    @Test
    void configurationIsEqualInEachPhaseOfALiveMigration() {
        check("live", (files, _) -> {
            Function<NacosSide, Object> read = side -> Map.of(
                    "tenants", side.tenants(),
                    "files", side.files(TENANTS),
                    "releases", side.releases(files.names(), GeneratedFiles.TAGS));
            String from =
                    " nacos --from %s,mysql://althing@127.0.0.1:%d/althing".formatted(nacos.address(), databasePort);
            nacos.write(files.initial());
            assertThat(ctl.run(0, "check" + from)).contains("the history is not copied", "descriptions of files");
            follower = ctl.start("follow" + from).awaitOutput("phase: following");
            settle(() -> Difference.between("first copy", read.apply(nacos), read.apply(ours)));
            nacos.write(files.changes(true));
            settle(() -> Difference.between("following", read.apply(nacos), read.apply(ours)));

            ctl.run(0, "switch");
            // Nacos' tables cannot hold this character. That must not stop the other files.
            var unstorable = new Name("default", "g", "unstorable");
            ours.write(List.of(unstorable.file("POST", FILE, Map.of("content", "😀"))));
            follower.awaitOutput("unstorable is not copied back");
            ours.write(files.changes(true));
            settle(() -> Difference.between("way back", read.apply(nacos), read.apply(ours)).stream()
                    .filter(each -> !each.path().endsWith(unstorable.toString()))
                    .toList());
            ours.write(List.of(unstorable.file("DELETE", FILE, Map.of())));
            ours.write(files.changes(true));
            Object written = read.apply(ours);
            ctl.run(0, "rollback");
            settle(() -> Difference.between("rollback", read.apply(nacos), written));

            nacos.write(files.changes(true));
            settle(() -> Difference.between("following again", read.apply(nacos), read.apply(ours)));
            ctl.run(0, "finish --force");
            follower.awaitExit(0);
        });
    }

    @Test
    void instancesAreEqualInEachPhaseOfALiveMigration() {
        check("services", (_, instances) -> {
            Predicate<Place> inNacos = Place::startsInNacos;
            nacos.write(instances.changes(inNacos));
            ours.write(instances.changes(inNacos.negate()));
            follower = ctl.start("follow nacos-services --interval 200 --from " + nacos.address() + " --namespaces "
                            + String.join(",", TENANTS))
                    .awaitOutput("phase: following");
            compareInstances("first copy", instances, inNacos);
            nacos.write(instances.changes(inNacos));
            ours.write(instances.changes(inNacos.negate()));
            compareInstances("following", instances, inNacos);

            // The applications move to the cluster. The switch moves the persistent instances.
            Predicate<Place> staying = inNacos.and(each -> !each.isEphemeral());
            nacos.write(instances.removals(inNacos.and(Place::isEphemeral)));
            ours.write(instances.changes(staying.negate()));
            compareInstances("moved", instances, staying);
            ctl.run(0, "switch");
            ours.write(instances.changes(staying.negate()));
            compareInstances("switch", instances, staying);
            ctl.run(0, "rollback");
            ours.write(instances.removals(inNacos.and(Place::isEphemeral)));
            compareInstances("rollback", instances, staying);
            nacos.write(instances.changes(inNacos.and(Place::isEphemeral)));
            compareInstances("moved back", instances, inNacos);

            // The end removes all copies, and no original.
            Map<String, Object> inCluster = read(ours, instances);
            inCluster.keySet().removeAll(instances.keys(inNacos.and(Place::isEphemeral)));
            ctl.run(0, "finish --force");
            follower.awaitExit(0);
            settle(() -> Difference.between("finish", inCluster, read(ours, instances)));
            settle(() -> Difference.between(
                    "finish", instances.keys(inNacos), read(nacos, instances).keySet()));
        });
    }

    private static Map<String, Object> read(NacosSide side, GeneratedInstances instances) {
        return side.instances(instances.services(), GeneratedInstances.CLUSTERS);
    }

    /// Compares both sides, which must have exactly the instances that are registered on either.
    private void compareInstances(String phase, GeneratedInstances instances, Predicate<Place> inNacos) {
        Set<String> originals = instances.keys(inNacos);
        settle(() -> {
            Map<String, Object> there = read(nacos, instances);
            Map<String, Object> here = read(ours, instances);
            List<Difference> found = new ArrayList<>();
            for (String key : instances.keys(_ -> true)) {
                String subject = phase + ": " + key + (originals.contains(key) ? " from Nacos" : " from the cluster");
                Object original = there.containsKey(key) ? there.remove(key) : "missing";
                found.addAll(Difference.between(subject, original, here.remove(key)));
            }
            found.addAll(Difference.between(phase + ": deregistered in Nacos", there, Map.of()));
            found.addAll(Difference.between(phase + ": deregistered in the cluster", Map.of(), here));
            return found;
        });
    }
}
