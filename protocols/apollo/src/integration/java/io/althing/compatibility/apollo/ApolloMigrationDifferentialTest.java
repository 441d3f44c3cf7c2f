package io.althing.compatibility.apollo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.client.Althing;
import io.althing.client.kv.Bytes;
import io.althing.compatibility.HttpResults;
import io.althing.compatibility.apollo.ApolloHistory.Call;
import io.althing.compatibility.apollo.ApolloHistory.Place;
import io.althing.platform.differential.Difference;
import io.althing.platform.differential.Differential;
import io.althing.platform.differential.ListedDifferences;
import io.althing.testkit.TestCluster;
import io.althing.testkit.database.DatabaseKind;
import io.althing.testkit.database.DatabaseServer;
import io.althing.testkit.migration.MigrateCtl;
import io.althing.testkit.peer.PeerServers;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Writes generated configuration into a real Apollo, and migrates it in each way: from the admin service, from an SQL
/// dump, from the portal's export, and live with a switch and a rollback. After each step, it compares what scripts
/// and clients read from both systems.
@Tag("thorough")
@Timeout(3_600)
class ApolloMigrationDifferentialTest {
    private static final int CASES = 4;

    /// The time for the follower to copy, and for Apollo to refresh its caches.
    private static final Duration SETTLE_LIMIT = Duration.ofSeconds(20);

    private final ListedDifferences listed = ListedDifferences.parse("""
        # Apollo merges the items of an override and of a public namespace in every format. Althing inherits a file that
        # is not properties only as a whole. So an override does not inherit the items of a public file
        # other than `content`, which are no part of the file's text.
        /file\\.\\w+\\.(yml|json) with irregular items differs in /client\\w*/(?!content:).* ours <null>
        """);

    @TempDir
    private Path folder;

    private Path dumpProgram;
    private int databasePort;
    private ApolloSide apollo;

    @Test
    void eachWayOfMigrationKeepsWhatScriptsAndClientsRead() throws IOException, SQLException {
        assumeTrue(System.getenv("APOLLO_PORTAL_JAR") != null, "set APOLLO_PORTAL_JAR");
        var missing = DatabaseKind.missing(DatabaseKind.MARIADB);
        assumeTrue(missing.isEmpty(), missing::orElseThrow);
        dumpProgram = ForeignPrograms.find("mariadb-dump");
        try (var database = DatabaseServer.start(DatabaseKind.MARIADB);
                PeerServers servers = ApolloOnMariaDb.start(folder, database)) {
            databasePort = ApolloOnMariaDb.port(database);
            List<String> urls =
                    servers.endpoints().stream().map("http://"::concat).toList();
            String token = ApolloDifferentialTest.token(urls.get(2), "migration");
            apollo = new ApolloSide("DEV", urls.get(0), urls.get(1), urls.get(2), token);
            Differential.inBatches(ApolloHistory::new, CASES, this::migrate)
                    .allowing(listed)
                    .check(CASES);
        }
    }

    private List<List<Difference>> migrate(List<ApolloHistory> cases) throws IOException {
        try (TestCluster cluster = TestCluster.inJvm(1).withProtocols("apollo").startAll();
                Althing althing = cluster.connect();
                var ctl = new MigrateCtl(cluster, "")) {
            var batch = new Batch(cases, cluster.protocolPort(0, "apollo"), althing, ctl);
            batch.prepare();
            batch.copyOnce();
            batch.migrateLive();
            return List.copyOf(batch.differences.values());
        }
    }

    /// Returns what a copy of the releases must have.
    private static Map<Place, Map<String, Object>> releasesOnly(Map<Place, Map<String, Object>> original) {
        Map<Place, Map<String, Object>> expected = new LinkedHashMap<>();
        original.forEach((place, found) -> {
            Map<String, Object> copy = new HashMap<>();
            copy.put("release", found.get("release"));
            copy.put("items", found.getOrDefault("release", Map.of()));
            if (holdsInAllClusters(original, place, each -> !original.get(each).containsKey("grayItems"))) {
                copy.put("client", found.get("client"));
            }
            expected.put(place, copy);
        });
        return expected;
    }

    /// Returns what a copy of an export must have. An export has the edited items, and does not show which namespaces
    /// have a release. So clients must read the same only where Apollo has released exactly these items.
    private static Map<Place, Map<String, Object>> editedOnly(Map<Place, Map<String, Object>> original) {
        Function<Place, Map<?, ?>> exported = place -> {
            Map<?, ?> items = new HashMap<>((Map<?, ?>) original.get(place).get("items"));
            // The portal exports only this item of a file.
            items.keySet().removeIf(key -> place.isFile() && !key.equals("content"));
            return items;
        };
        Predicate<Place> isReleased = place -> !original.get(place).containsKey("grayItems")
                && Objects.equals(
                        original.get(place).get("release"),
                        exported.apply(place).isEmpty() ? null : exported.apply(place));
        Map<Place, Map<String, Object>> expected = new LinkedHashMap<>();
        original.forEach((place, found) -> {
            Map<String, Object> copy = new HashMap<>(Map.of("items", exported.apply(place)));
            if (!exported.apply(place).isEmpty()) {
                copy.put("release", exported.apply(place));
            }
            if (found.containsKey("client") && holdsInAllClusters(original, place, isReleased)) {
                copy.put("client", found.get("client"));
            }
            expected.put(place, copy);
        });
        return expected;
    }

    /// Returns whether a file, or a file that it inherits from, has anything but the one item `content`.
    private static boolean isIrregular(Place place, Map<Place, Map<String, Object>> all) {
        Predicate<Place> isRegular = each -> Stream.of("release", "grayItems")
                .map(all.get(each)::get)
                .allMatch(part ->
                        !(part instanceof Map<?, ?> items) || items.keySet().equals(Set.of("content")));
        return place.isFile() && !holdsInAllClusters(all, place, isRegular);
    }

    /// Tests a condition for each namespace that a client of the place could receive items from.
    private static boolean holdsInAllClusters(Map<Place, ?> all, Place place, Predicate<Place> condition) {
        return all.keySet().stream()
                .filter(each -> each.name().equals(place.name())
                        && List.of("default", place.cluster()).contains(each.cluster())
                        && (each.app().equals(place.app()) || !each.name().equals("application")))
                .allMatch(condition);
    }

    /// Cases that are migrated together into a new cluster. Each way of migration has its own environment there.
    private final class Batch {
        private final Map<ApolloHistory, List<Difference>> differences = new LinkedHashMap<>();
        private final List<ApolloHistory> cases;
        private final int port;
        private final Althing althing;
        private final MigrateCtl ctl;

        Batch(List<ApolloHistory> cases, int port, Althing althing, MigrateCtl ctl) {
            this.cases = cases;
            this.port = port;
            this.althing = althing;
            this.ctl = ctl;
            cases.forEach(each -> differences.put(each, new ArrayList<>()));
        }

        void prepare() {
            for (ApolloHistory each : cases) {
                for (Call call : each.preparation) {
                    assertThat(apollo.run(call)).as("%s", call).containsEntry("status", 200);
                }
            }
            change(apollo, each -> each.changesInApollo(14));
        }

        private void change(ApolloSide side, Function<ApolloHistory, List<Call>> changes) {
            List<Call> calls = cases.stream().map(changes).flatMap(List::stream).toList();
            long accepted = calls.stream()
                    .map(side::run)
                    .filter(response -> response.get("status").equals(200))
                    .count();
            System.out.printf("%s accepts %d of %d changes.%n", side.environment(), accepted, calls.size());
            assertThat(accepted).as("the accepted changes").isGreaterThan(calls.size() / 2);
        }

        void copyOnce() throws IOException {
            Map<Place, Map<String, Object>> original = new HashMap<>();
            cases.forEach(each -> original.putAll(apollo.read(each.places)));
            long gray = original.values().stream()
                    .filter(found -> found.containsKey("grayItems"))
                    .count();
            long edited = original.values().stream()
                    .filter(found -> !found.get("items").equals(found.getOrDefault("release", Map.of())))
                    .count();
            long unreleased = original.keySet().stream()
                    .filter(place -> !original.get(place).containsKey("release"))
                    .filter(place -> apollo.get("ADMIN" + place.path()).containsKey("body"))
                    .count();

            copy(
                    "--from " + apollo.admin() + " --environment running",
                    Map.of("gray releases", gray, "namespaces without a release", unreleased));
            compare("running", "running", ApolloMigrationDifferentialTest::releasesOnly);
            compareAccessKeys("running");

            copy(dump() + " --environment dump", Map.of("gray releases", gray, "items that are not released", edited));
            compare("dump", "dump", ApolloMigrationDifferentialTest::releasesOnly);
            compareAccessKeys("dump");

            assertThat(ctl.run(0, "from apollo " + export()))
                    .contains("access keys and gray releases", "empty namespaces");
            compare("export", "dev", ApolloMigrationDifferentialTest::editedOnly);
        }

        /// Runs a copy, which must report how many items of each kind it leaves out.
        private void copy(String source, Map<String, Long> leftOut) {
            int exitCode = leftOut.values().stream().anyMatch(count -> count > 0) ? 3 : 0;
            String output = ctl.run(exitCode, "from apollo " + source);
            leftOut.forEach((kind, count) -> {
                if (count > 0) {
                    assertThat(output).contains("does not carry over: " + kind + " (" + count + ": ");
                }
            });
        }

        private Path dump() throws IOException {
            Path file = Files.createTempFile(folder, "dump", ".sql");
            ChildProgram.of(dumpProgram, "--no-defaults", "--host=127.0.0.1", "--port=" + databasePort)
                    .arguments("--result-file=" + file, "ApolloConfigDB")
                    .run()
                    .orThrow();
            return file;
        }

        private Path export() throws IOException {
            URI url = URI.create(apollo.portal() + "/configs/export?envs=DEV");
            try (InputStream in = url.toURL().openStream()) {
                return Files.write(Files.createTempFile(folder, "export", ".zip"), in.readAllBytes());
            }
        }

        void migrateLive() {
            String source =
                    "apollo --prefix default/live --from mysql://althing@127.0.0.1:" + databasePort + "/ApolloConfigDB";
            ctl.run(0, "check " + source);
            MigrateCtl.Running follower = ctl.start("follow " + source);
            compare("first-copy", "live", UnaryOperator.identity());
            ctl.run(0, "from apollo --from " + apollo.admin() + " --environment live --only-access-keys");
            compareAccessKeys("live");

            change(apollo, each -> each.changesInApollo(8));
            compare("following", "live", UnaryOperator.identity());
            ctl.run(0, "verify apollo");
            ctl.run(0, "switch");

            ApolloSide cluster = ApolloSide.ofMember(port, "live");
            change(cluster, each -> each.changesInCluster(15));
            compare("switched", "live", UnaryOperator.identity());
            // These changes meet the rows that the follower has written itself.
            change(cluster, each -> each.changesInCluster(15));
            ctl.run(0, "rollback");
            compare("rollback", "live", UnaryOperator.identity());

            change(apollo, each -> each.changesInApollo(8));
            compare("following-again", "live", UnaryOperator.identity());
            deleteApplications();
            compare("deleted", "live", UnaryOperator.identity());
            ctl.run(0, "finish --force");
            follower.awaitExit(0);
        }

        /// Leaves Apollo empty for the next batch. The portal does not know the applications that the cluster created.
        private void deleteApplications() {
            for (ApolloHistory each : cases) {
                for (String app :
                        each.places.stream().map(Place::app).distinct().toList()) {
                    String server = each.applications().contains(app) ? apollo.portal() : apollo.admin();
                    HttpResults.send("DELETE", server + "/apps/" + app + "?operator=apollo", "", "Accept", "*/*");
                }
            }
            assertThat(apollo.get("ADMIN/apps")).containsEntry("body", List.of());
        }

        /// Compares an environment of the cluster with Apollo, until they agree or the time is over.
        ///
        /// @param promised selects what this way of migration promises to copy
        private void compare(String step, String environment, UnaryOperator<Map<Place, Map<String, Object>>> promised) {
            ApolloSide ours = ApolloSide.ofMember(port, environment);
            Map<ApolloHistory, List<Difference>> last = new HashMap<>();
            List<ApolloHistory> open = new ArrayList<>(cases);
            Polling.isTrueWithin(SETTLE_LIMIT, () -> {
                open.removeIf(each -> {
                    last.put(each, between(step, promised.apply(apollo.read(each.places)), ours.read(each.places)));
                    return last.get(each).stream().allMatch(listed::allows);
                });
                return open.isEmpty();
            });
            last.forEach((each, found) -> differences.get(each).addAll(found));
        }

        /// A live migration promises all fields. A single copy promises only the fields that are expected.
        private static List<Difference> between(
                String step, Map<Place, Map<String, Object>> expected, Map<Place, Map<String, Object>> ours) {
            List<Difference> found = new ArrayList<>();
            expected.forEach((place, fields) -> {
                if (List.of("running", "dump", "export").contains(step)) {
                    ours.get(place).keySet().retainAll(fields.keySet());
                }
                String subject =
                        step + " " + place.path() + (isIrregular(place, expected) ? " with irregular items" : "");
                found.addAll(Difference.between(subject, fields, ours.get(place)));
            });
            return found;
        }

        /// The open API shows access keys only while authentication is on, so this reads the keys that store them.
        private void compareAccessKeys(String environment) {
            for (ApolloHistory each : cases) {
                for (String app : each.applications()) {
                    String prefix = "apollo-access-key/" + environment + "/" + app.toLowerCase(Locale.ROOT) + "/";
                    for (Object key : (List<?>)
                            apollo.get("ADMIN/apps/" + app + "/accesskeys").get("body")) {
                        boolean isEnabled = HttpResults.at(key, "/enabled").equals("true");
                        String name = prefix + HttpResults.at(key, "/id");
                        var stored = althing.kv().get(name).await();
                        differences
                                .get(each)
                                .addAll(Difference.between(
                                        name,
                                        isEnabled ? Bytes.of(HttpResults.at(key, "/secret")) : null,
                                        stored.map(found -> found.value()).orElse(null)));
                    }
                }
            }
        }
    }
}
