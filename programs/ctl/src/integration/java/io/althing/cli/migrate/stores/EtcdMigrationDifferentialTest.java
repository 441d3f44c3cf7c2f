package io.althing.cli.migrate.stores;

import static io.althing.cli.migrate.stores.MigrationCases.compare;
import static io.althing.cli.migrate.stores.MigrationCases.reportingFailures;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.migrate.stores.EtcdChanges.Change;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.admin.Permission;
import io.althing.client.error.AccessDeniedException;
import io.althing.client.error.AuthenticationException;
import io.althing.client.error.RefusedException;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Get;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Keys;
import io.althing.platform.differential.Difference;
import io.althing.platform.differential.Differential;
import io.althing.testkit.TestCluster;
import io.althing.testkit.migration.MigrateCtl;
import io.althing.testkit.migration.OldSystem;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Writes generated keys, roles and users into a real etcd, and migrates them in each way that
/// `ctl migrate` offers. Then one client reads both systems, and the results must be equal.
@Timeout(1_800)
class EtcdMigrationDifferentialTest {
    private static final String PREFIX = "a";

    @TempDir
    Path folder;

    /// The changes before the first copy, after it, and after the switch of a live migration.
    private record Case(List<Change> first, List<Change> second, List<Change> third) {
        static Case generate(Random random) {
            var changes = new EtcdChanges(random);
            return new Case(
                    Stream.concat(changes.ofAccess(80).stream(), changes.ofKeys(300).stream())
                            .toList(),
                    Stream.concat(changes.ofAccess(30).stream(), changes.ofKeys(100).stream())
                            .toList(),
                    changes.ofKeys(150));
        }

        @Override
        public String toString() {
            return "%d, %d and %d changes".formatted(first.size(), second.size(), third.size());
        }
    }

    /// Migrates a case. etcd already has the case's first changes.
    private interface Way {
        List<Difference> migrate(Case generated, Systems systems) throws IOException;
    }

    private record Systems(OldSystem old, Althing etcd, TestCluster cluster, Althing ours, MigrateCtl ctl) {
        String etcdAddress() {
            return old.options().get(2);
        }
    }

    @BeforeAll
    static void requireEtcd() {
        ForeignPrograms.find("etcd");
        ForeignPrograms.find("etcdctl");
    }

    @Test
    @Tag("extended")
    void aSnapshotGivesTheKeysRolesAndUsersOfEtcd() {
        check(1, this::copySnapshots);
    }

    @Test
    @Tag("thorough")
    void manySnapshotsGiveTheKeysRolesAndUsersOfEtcd() {
        check(2, this::copySnapshots);
    }

    @Test
    @Tag("thorough")
    void anExportGivesTheKeysAndARunningEtcdGivesTheRolesAndUsers() {
        check(2, this::copyExportAndUsers);
    }

    @Test
    @Tag("thorough")
    void aLiveMigrationOfAllKeysKeepsBothSidesEqual() {
        check(2, (generated, systems) -> migrateLive(generated, systems, ""));
    }

    @Test
    @Tag("thorough")
    void aLiveMigrationOfAPrefixKeepsBothSidesEqual() {
        check(1, (generated, systems) -> migrateLive(generated, systems, PREFIX));
    }

    private void check(int cases, Way way) {
        Differential.of(Case::generate, reportingFailures((Case generated) -> run(generated, way)))
                .check(cases);
    }

    private List<Difference> run(Case generated, Way way) throws IOException {
        try (var old = OldSystem.start(OldSystem.Kind.ETCD, 1, Files.createTempDirectory(folder, "case"));
                var cluster = TestCluster.inJvm(1).startAll();
                Althing etcd = old.etcd("root");
                Althing ours = cluster.connect();
                var ctl = new MigrateCtl(cluster, OldSystem.SECRET)) {
            EtcdChanges.send(generated.first(), etcd);
            return way.migrate(generated, new Systems(old, etcd, cluster, ours, ctl));
        }
    }

    /// Copies a snapshot, and then a later snapshot of a compacted etcd with `--replace`. As the
    /// guide says, the second run copies neither deletions nor changes of passwords.
    private List<Difference> copySnapshots(Case generated, Systems systems) throws IOException {
        Map<String, Object> expected = copySnapshot(systems, "");
        Map<String, Boolean> logins = logins(systems.etcd(), systems.etcdAddress());
        List<Difference> found = new ArrayList<>(compare("snapshot", expected, content(systems.ours())));

        EtcdChanges.send(generated.second(), systems.etcd());
        systems.old().compact();
        expected.putAll(copySnapshot(systems, " --replace"));
        logins(systems.etcd(), systems.etcdAddress()).forEach(logins::putIfAbsent);
        found.addAll(compare("replaced", expected, content(systems.ours())));
        found.addAll(compareLogins(logins, systems));
        return found;
    }

    /// Returns the content of etcd that the cluster must have afterwards.
    private Map<String, Object> copySnapshot(Systems systems, String options) throws IOException {
        Path file = Files.createTempDirectory(folder, "snapshot").resolve("etcd.db");
        etcdctl(systems, "snapshot", "save", file.toString());
        assertThat(copyFile(systems, file + options, Keys.all())).contains("that authentication is on");
        Map<String, Object> expected = values(systems.etcd(), pair -> pair.lease() == 0);
        expected.putAll(access(systems.etcd()));
        return expected;
    }

    private List<Difference> copyExportAndUsers(Case generated, Systems systems) throws IOException {
        EtcdChanges.send(generated.second(), systems.etcd());
        Path file = Files.createTempFile(folder, "export", ".json");
        Files.writeString(file, etcdctl(systems, "get", "", "--prefix", "-w", "json"));
        Keys part = Keys.prefix(PREFIX);
        copyFile(systems, file + " --prefix " + PREFIX, part);
        Map<String, Object> expected = values(systems.etcd(), pair -> pair.lease() == 0 && part.contains(pair.key()));
        List<Difference> found = new ArrayList<>(compare("prefix", expected, content(systems.ours())));

        String output =
                systems.ctl().run(0, "from " + String.join(" ", systems.old().options()));
        assertThat(output).contains("does not carry over: keys:");
        expected.putAll(access(systems.etcd()));
        found.addAll(compare("users", expected, content(systems.ours())));

        assertThat(copyFile(systems, file.toString(), Keys.all())).contains("does not carry over: users and roles");
        expected.putAll(values(systems.etcd(), pair -> pair.lease() == 0));
        found.addAll(compare("export", expected, content(systems.ours())));
        found.addAll(compareLogins(logins(systems.etcd(), systems.etcdAddress()), systems));
        return found;
    }

    /// Runs the copy, checks that it reports all keys with a lease, and returns its output.
    private static String copyFile(Systems systems, String arguments, Keys wanted) {
        int leased = values(systems.etcd(), pair -> pair.lease() != 0 && wanted.contains(pair.key()))
                .size();
        String output = systems.ctl().run(leased == 0 ? 0 : 3, "from etcd " + arguments);
        if (leased > 0) {
            assertThat(output).contains("does not carry over: keys with a lease (" + leased + ": ");
        }
        return output;
    }

    private static List<Difference> migrateLive(Case generated, Systems systems, String prefix) {
        Althing etcd = systems.etcd();
        Althing ours = systems.ours();
        Predicate<KeyValue> isCopied = pair -> Keys.prefix(prefix).contains(pair.key());
        String source = String.join(" ", systems.old().options()) + (prefix.isEmpty() ? "" : " --prefix " + prefix);
        assertThat(systems.ctl().run(0, "check " + source)).contains("users and roles are not followed");
        systems.ctl().start("follow " + source).awaitOutput("phase: following");
        List<Difference> found = new ArrayList<>(compare("copied", keys(etcd, isCopied), keys(ours, _ -> true)));

        EtcdChanges.send(generated.second(), etcd);
        Map<String, Object> access = access(etcd);
        Map<String, Object> outside = keys(etcd, isCopied.negate());
        long revision = newestRevision(etcd, isCopied);
        systems.ctl().run(0, "switch --when-idle 1");
        found.addAll(compare("switched", keys(etcd, isCopied), keys(ours, _ -> true)));
        assertThat(newestRevision(ours, isCopied)).isGreaterThan(revision);

        EtcdChanges.send(generated.third(), ours);
        // The cluster is read first, because after the rollback the follower would make it equal to etcd.
        Map<String, Object> expected = keys(ours, isCopied);
        expected.putAll(outside);
        revision = newestRevision(ours, isCopied);
        systems.ctl().run(0, "rollback");
        found.addAll(compare("rolledBack", keys(etcd, _ -> true), expected));
        found.addAll(compare("reopened", access, access(etcd)));
        assertThat(etcd.kv().put(PREFIX, "").await().revision()).isGreaterThan(revision);
        return found;
    }

    private static String etcdctl(Systems systems, String... arguments) throws IOException {
        return ChildProgram.of(ForeignPrograms.find("etcdctl"), "--endpoints", systems.etcdAddress())
                .arguments("--user", "root:" + OldSystem.SECRET, "--command-timeout", "1m", "--dial-timeout", "1m")
                .arguments(arguments)
                .separateErrors()
                .run()
                .orThrow();
    }

    /// Returns the selected keys, without the follower's own keys.
    private static List<KeyValue> pairs(Althing client, Predicate<KeyValue> isWanted) {
        try (Stream<KeyValue> all = client.kv().pages(Get.of(Keys.all()), 50)) {
            return all.filter(pair -> !pair.key().toString().startsWith("althing-migration/"))
                    .filter(isWanted)
                    .toList();
        }
    }

    private static long newestRevision(Althing client, Predicate<KeyValue> isWanted) {
        return pairs(client, isWanted).stream()
                .mapToLong(KeyValue::modRevision)
                .max()
                .orElseThrow();
    }

    /// Returns what a one-time copy keeps of each key.
    private static Map<String, Object> values(Althing client, Predicate<KeyValue> isWanted) {
        Map<String, Object> values = new TreeMap<>();
        pairs(client, isWanted).forEach(pair -> values.put("key " + pair.key(), fields(pair)));
        return values;
    }

    /// Returns what a live migration keeps of each key. The copy of a key with a lease has another
    /// lease.
    private static Map<String, Object> keys(Althing client, Predicate<KeyValue> isWanted) {
        Map<String, Object> keys = new TreeMap<>();
        for (KeyValue pair : pairs(client, isWanted)) {
            Map<String, Object> fields = fields(pair);
            fields.put("version", pair.version());
            keys.put("key " + pair.key(), fields);
        }
        return keys;
    }

    private static Map<String, Object> fields(KeyValue pair) {
        return new TreeMap<>(Map.of("value", MigrationCases.shown(pair.value().toArray()), "held", pair.lease() != 0));
    }

    private static Map<String, Object> content(Althing client) {
        Map<String, Object> content = values(client, _ -> true);
        content.putAll(access(client));
        return content;
    }

    /// Returns the roles of each user, and the ranges that each role may read and write. etcd can
    /// list a range twice with different kinds of permission, and then grants both. The role `root`
    /// may do everything, and only newer versions of etcd list a permission for it.
    private static Map<String, Object> access(Althing client) {
        Map<String, Object> found = new TreeMap<>();
        for (String user : client.access().users().await()) {
            found.put(
                    "user " + user, new TreeSet<>(client.access().rolesOf(user).await()));
        }
        for (String role : client.access().roles().await()) {
            Map<String, Set<String>> rights = new TreeMap<>();
            for (Permission each : client.access().permissionsOf(role).await()) {
                Stream.of("READ", "WRITE")
                        .filter(each.kind().name()::contains)
                        .forEach(rights.computeIfAbsent(shown(each.keys()), _ -> new TreeSet<>())::add);
            }
            found.put("role " + role, role.equals("root") ? "everything" : rights);
        }
        return found;
    }

    /// A single key is the same range as the one from this key to the next possible key.
    private static String shown(Keys range) {
        Bytes end = range.end().isEmpty() ? range.from().plus("\0") : range.end();
        return MigrationCases.shown(range.from().toArray()) + " to " + MigrationCases.shown(end.toArray());
    }

    /// Turns authentication on in the cluster, so it must be the last step of a case.
    private static List<Difference> compareLogins(Map<String, Boolean> expected, Systems systems) {
        systems.ours().access().enable().await();
        try (Althing root = systems.cluster().connect(AlthingOptions.defaults().login("root", OldSystem.SECRET))) {
            return compare("login", expected, logins(root, systems.cluster().url(0)));
        }
    }

    /// Tries each password for each user, and returns which logins are accepted.
    private static Map<String, Boolean> logins(Althing root, String address) {
        Map<String, Boolean> logins = new TreeMap<>();
        for (String user : root.access().users().await()) {
            EtcdChanges.PASSWORDS.forEach(
                    password -> logins.put(user + " with " + password, canLogIn(address, user, password)));
        }
        return logins;
    }

    private static boolean canLogIn(String address, String user, String password) {
        var options = AlthingOptions.defaults().lazily().login(user, password);
        try (Althing client = Althing.connect(List.of(address), options)) {
            client.kv().get("absent").await();
            return true;
        } catch (AccessDeniedException _) {
            return true;
        } catch (AuthenticationException | RefusedException _) {
            // etcd has a separate error for a user without a password.
            return false;
        }
    }
}
