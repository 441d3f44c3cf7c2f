package io.althing.compatibility.consul.migration;

import static io.althing.compatibility.consul.SecuredServer.MANAGEMENT;
import static io.althing.compatibility.consul.SecuredServer.ROOT;
import static io.althing.compatibility.consul.SecuredServer.policy;
import static io.althing.compatibility.consul.migration.ConsulContents.everything;
import static io.althing.compatibility.consul.migration.ConsulContents.get;
import static io.althing.compatibility.consul.migration.ConsulContents.instances;
import static io.althing.compatibility.consul.migration.ConsulContents.keys;
import static io.althing.compatibility.consul.migration.ConsulContents.list;
import static io.althing.compatibility.consul.migration.ConsulContents.text;
import static io.althing.compatibility.consul.migration.MigrationCases.encoded;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import io.althing.api.v1.ListMigrationsRequest;
import io.althing.api.v1.Migration;
import io.althing.client.AlthingOptions;
import io.althing.compatibility.consul.SecuredServer;
import io.althing.platform.differential.Difference;
import io.althing.platform.differential.Differential;
import io.althing.testkit.TestCluster;
import io.althing.testkit.migration.MigrateCtl;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Writes generated data into a real Consul, and migrates it in each way that `ctl migrate` offers.
/// The same code then reads both systems through Consul's API. An item must be equal on both sides,
/// unless the documentation leaves it out and the command has reported it.
@Timeout(1800)
class ConsulMigrationDifferentialTest {
    @TempDir
    Path folder;

    private final List<Difference> found = new ArrayList<>();

    private enum Way {
        SNAPSHOT,
        EXPORT,
        RUNNING
    }

    private interface Procedure<C> {
        void run(SecuredServer consul, C generated) throws IOException;
    }

    @Test
    @Tag("extended")
    void aSnapshotMoves() {
        check(1, MigrationCases::everything, (consul, writes) -> copyOnce(consul, writes, Way.SNAPSHOT));
    }

    @Test
    @Tag("thorough")
    void snapshotsExportsAndRunningServersMove() {
        check(2, MigrationCases::everything, (consul, writes) -> copyOnce(consul, writes, Way.values()));
    }

    @Test
    @Tag("thorough")
    void keysFollowSwitchAndRollBack() {
        check(
                1,
                cases ->
                        Stream.of(150, 40, 40, 40, 40, 40).map(cases::keyWrites).toList(),
                this::followKeys);
    }

    @Test
    @Tag("thorough")
    void namesBeyondTheClustersLimitsAreReportedAndLeftOut() throws IOException {
        try (var consul = SecuredServer.consul(folder);
                var member = memberWithoutAcls();
                var ctl = new MigrateCtl(member.cluster(), MANAGEMENT)) {
            for (int length : List.of(255, 256)) {
                consul.ok(
                        MANAGEMENT,
                        ("PUT catalog/register {'Node':'db','Address':'10.0.0.1','Service':{'ID':'s%d','Service':'%s'},"
                                        + "'Check':{'CheckID':'c%1$d','Name':'up','ServiceID':'s%1$d'}}")
                                .formatted(length, "s".repeat(length)));
            }
            String command = "from consul --without-acls --from 127.0.0.1:%d --to 127.0.0.1:%d"
                    .formatted(consul.http(), member.http());
            for (String flags : List.of(" --dry-run", "")) {
                assertThat(ctl.run(3, command + flags)).contains("names that the cluster refuses (2: db service s256");
            }
            assertThat(list(member, "health/node/db"))
                    .extracting(check -> text(check, "ServiceID"))
                    .containsExactly("s255");
        }
    }

    /// The value does not fit into a transaction of Consul, which releases all other stand-ins.
    @Test
    @Tag("thorough")
    void aLockWithALargeValueIsReleasedAfterARollback() throws IOException {
        try (var consul = SecuredServer.consul(folder);
                var member = memberWithoutAcls();
                var ctl = new MigrateCtl(member.cluster(), MANAGEMENT)) {
            consul.ok(MANAGEMENT, policy("app", "key_prefix '' { policy = 'write' }"));
            ctl.start("follow consul --from 127.0.0.1:" + consul.http()).awaitOutput("phase: following");
            ctl.run(0, "switch");
            var toMember = new MigrationCases.Writer(member);
            toMember.write(List.of("PUT kv/large?flags=7&acquire=$release $BYTES(500000)"));
            ctl.run(0, "rollback");
            assertThat(liveKeys(consul).get("key large").get("isHeld").getAsBoolean())
                    .isTrue();

            toMember.write(List.of("PUT session/destroy/$release"));
            var expected = liveKeys(member);
            awaitEqual(expected, () -> liveKeys(consul));
            compare("released", expected, liveKeys(consul));
            assertThat(found).isEmpty();
        }
    }

    /// An unlock writes the value again, and is conditional only in a transaction, which these values do not fit into.
    @Test
    @Tag("thorough")
    void theEndOfAStandInKeepsAWriteOfTheSameMoment() throws IOException {
        try (var consul = SecuredServer.consul(folder);
                var proxy = new InterposingProxy(consul.http());
                var member = memberWithoutAcls();
                var ctl = new MigrateCtl(member.cluster(), MANAGEMENT)) {
            consul.ok(MANAGEMENT, policy("app", "key_prefix '' { policy = 'write' }"));
            ctl.start("follow consul --from 127.0.0.1:" + proxy.port()).awaitOutput("phase: following");
            ctl.run(0, "switch");
            var holders = Map.of(
                    "large", lock(member, "large", "$BYTES(500000)"),
                    "grown", lock(member, "grown", "small"));
            lock(member, "other", "small");
            ctl.run(0, "rollback");
            new MigrationCases.Writer(consul).write(List.of("PUT kv/grown $BYTES(500000)"));

            for (String key : List.of("large", "grown")) {
                proxy.beforeNextPlainWrite(() -> consul.ok(MANAGEMENT, "PUT kv/" + key + " acknowledged"));
                holders.get(key).write(List.of("PUT session/destroy/$release"));
                Polling.await(key + " is free", () -> holder(consul, key).isEmpty());
                assertThat(consul.ok(MANAGEMENT, "GET kv/" + key + "?raw").equals("acknowledged"))
                        .as("the write to %s is kept", key)
                        .isTrue();
            }
            assertThat(holder(consul, "other")).isNotEmpty();
        }
    }

    /// Outside a transaction, a lock writes its value without a condition.
    @ParameterizedTest
    @Tag("thorough")
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void aDelayedLockOfALargeValueFailsAfterARollback(boolean isStillHeld, boolean isFollowerReplaced)
            throws Exception {
        try (var consul = SecuredServer.consul(folder);
                var proxy = new InterposingProxy(consul.http());
                var member = memberWithoutAcls();
                var ctl = new MigrateCtl(member.cluster(), MANAGEMENT)) {
            consul.ok(MANAGEMENT, policy("app", "key_prefix '' { policy = 'write' }"));
            String follow = "follow consul --from 127.0.0.1:" + proxy.port();
            var follower = ctl.start(follow).awaitOutput("phase: following");
            ctl.run(0, "switch");
            var owner = lock(member, "large", "$BYTES(500000)");
            awaitStandIns(consul, 1);

            var delayed = proxy.delayNextLock();
            owner.write(List.of("PUT kv/large?acquire=$release $BYTES(500001)"));
            Runnable delivery = delayed.get(1, TimeUnit.MINUTES);
            if (isFollowerReplaced) {
                follower.kill();
                takeOver(member, ctl, follow);
            }
            if (!isStillHeld) {
                owner.write(List.of("PUT session/destroy/$release"));
            }
            ctl.run(0, "rollback");
            consul.ok(MANAGEMENT, "PUT kv/large acknowledged");
            delivery.run();

            assertThat(consul.ok(MANAGEMENT, "GET kv/large?raw").equals("acknowledged"))
                    .as("the write is kept")
                    .isTrue();
            awaitStandIns(consul, isStillHeld ? 1 : 0);
        }
    }

    /// Clients use the `LockIndex` as a fencing token. The follower is down during the handovers.
    @Test
    @Tag("thorough")
    void theLockIndexOfALargeValueDoesNotGoBack() throws IOException {
        try (var consul = SecuredServer.consul(folder);
                var member = memberWithoutAcls();
                var ctl = new MigrateCtl(member.cluster(), MANAGEMENT)) {
            consul.ok(MANAGEMENT, policy("app", "key_prefix '' { policy = 'write' }"));
            List<String> keys = List.of("same", "changed", "held", "shrunk");
            keys.forEach(key -> lock(consul, key, "$BYTES(500000)").write(List.of("PUT session/destroy/$release")));
            String follow = "follow consul --from 127.0.0.1:" + consul.http();
            var follower = ctl.start(follow).awaitOutput("phase: following");
            ctl.run(0, "switch");
            var shrinking = lock(member, "shrunk", "$BYTES(500000)");
            awaitStandIns(consul, 1);
            follower.kill();

            for (int i = 0; i < 25; i++) {
                for (String key : List.of("same", "changed", "held")) {
                    String value = "$BYTES(" + (key.equals("same") ? 500_000 : 500_001 + i) + ")";
                    lock(member, key, value).write(List.of("PUT kv/" + key + "?release=$release " + value));
                }
            }
            lock(member, "held", "$BYTES(400000)");
            shrinking.write(List.of("PUT kv/shrunk?acquire=$release small"));
            var lockIndexes = keys.stream().collect(Collectors.toMap(key -> key, key -> lockIndex(member, key)));
            var contents = liveKeys(member);
            takeOver(member, ctl, follow);
            ctl.run(0, "rollback");

            assertThat(liveKeys(consul)).isEqualTo(contents);
            lockIndexes.forEach(
                    (key, last) -> assertThat(lockIndex(consul, key)).as(key).isGreaterThanOrEqualTo(last));
            awaitStandIns(consul, 2);
            Polling.await(
                    "the cluster has Consul's LockIndex",
                    () -> keys.stream().allMatch(key -> lockIndex(member, key) == lockIndex(consul, key)));
            ctl.run(0, "verify consul");
        }
    }

    @Test
    @Tag("thorough")
    void theSessionOfAStandInEndsWithIt() throws IOException {
        try (var consul = SecuredServer.consul(folder);
                var member = memberWithoutAcls();
                var ctl = new MigrateCtl(member.cluster(), MANAGEMENT)) {
            consul.ok(MANAGEMENT, policy("app", "key_prefix '' { policy = 'write' }"));
            ctl.start("follow consul --from 127.0.0.1:" + consul.http()).awaitOutput("phase: following");
            ctl.run(0, "switch");
            var toMember = new MigrationCases.Writer(member);
            for (int i = 0; i < 100; i++) {
                toMember.write(List.of(
                        "PUT kv/freed/" + i + "?acquire=$release v",
                        "PUT kv/deleted/" + i + "?acquire=$release v",
                        "PUT kv/last/" + i + (i % 2 == 0 ? "?acquire=$release v" : "?acquire=$delete v")));
            }
            awaitStandIns(consul, 300);
            toMember.write(List.of("DELETE kv/deleted/?recurse"));
            for (int i = 0; i < 100; i++) {
                toMember.write(List.of("PUT kv/freed/" + i + "?release=$release v"));
            }
            awaitStandIns(consul, 100);
            ctl.run(0, "rollback");
            toMember.write(List.of("PUT session/destroy/$release", "PUT session/destroy/$delete"));
            awaitStandIns(consul, 0);
            assertThat(liveKeys(consul)).hasSize(150);
        }
    }

    /// A follower of version 1.1 has locked all stand-ins with the session that is named like its node.
    @Test
    @Tag("thorough")
    void standInsOfAnOlderFollowerEndOneByOne() throws IOException {
        try (var consul = SecuredServer.consul(folder);
                var member = memberWithoutAcls();
                var ctl = new MigrateCtl(member.cluster(), MANAGEMENT)) {
            consul.ok(MANAGEMENT, policy("app", "key_prefix '' { policy = 'write' }"));
            var follower = ctl.start("follow consul --from 127.0.0.1:" + consul.http());
            follower.awaitOutput("phase: following");
            ctl.run(0, "switch");
            var first = lock(member, "first", "v");
            var second = lock(member, "second", "v");
            ctl.run(0, "rollback");
            String shared = list(consul, "session/list").stream()
                    .filter(session -> text(session, "Name").equals(text(session, "Node")))
                    .map(session -> text(session, "ID"))
                    .findFirst()
                    .orElseThrow();
            for (String key : List.of("first", "second")) {
                String operation = "{'KV':{'Verb':'%s','Key':'" + key + "','Session':'%s'}}";
                consul.ok(
                        MANAGEMENT,
                        ("PUT txn [" + operation + "," + operation + "]")
                                .formatted("unlock", holder(consul, key), "lock", shared));
            }

            first.write(List.of("PUT session/destroy/$release"));
            Polling.await("the first key is free", () -> holder(consul, "first").isEmpty());
            assertThat(holder(consul, "second")).isEqualTo(shared);

            new MigrationCases.Writer(consul).write(List.of("PUT kv/second $BYTES(500000)"));
            second.write(List.of("PUT session/destroy/$release"));
            follower.awaitOutput("write a smaller value");
            consul.ok(MANAGEMENT, "PUT kv/second small");
            Polling.await(
                    "the second key is free", () -> holder(consul, "second").isEmpty());
        }
    }

    /// Starts another follower, and waits until it has claimed the migration and has reported.
    private static void takeOver(SecuredServer member, MigrateCtl ctl, String follow) {
        try (var althing = member.cluster().connect(AlthingOptions.defaults())) {
            Supplier<Migration> migration = () -> althing.migrations()
                    .list(ListMigrationsRequest.getDefaultInstance())
                    .await()
                    .getMigrations(0);
            long fence = migration.get().getFence();
            ctl.start(follow);
            Polling.await("the follower claims", () -> migration.get().getFence() > fence);
            String mark = migration.get().getProgress().getMark();
            Polling.await(
                    "the follower reports",
                    () -> !migration.get().getProgress().getMark().equals(mark));
        }
    }

    /// Locks a key with a new session, and returns the writer that has this session.
    private static MigrationCases.Writer lock(SecuredServer server, String key, String value) {
        var writer = new MigrationCases.Writer(server);
        writer.write(List.of("PUT kv/" + key + "?acquire=$release " + value));
        return writer;
    }

    private static String holder(SecuredServer server, String key) {
        return text(list(server, "kv/" + key).getFirst(), "Session");
    }

    private static long lockIndex(SecuredServer server, String key) {
        var lockIndex = list(server, "kv/" + key).getFirst().get("LockIndex");
        return lockIndex == null ? 0 : lockIndex.getAsLong();
    }

    /// Waits for a number of held keys, with one session for each, and one that raises the `LockIndex` of free keys.
    private static void awaitStandIns(SecuredServer consul, int count) {
        Polling.await(
                count + " stand-ins",
                () -> keys(consul).values().stream()
                                        .filter(key -> key.has("Session"))
                                        .count()
                                == count
                        && list(consul, "session/list").size() == count + 1);
    }

    @Test
    @Tag("thorough")
    void instancesAreFoundOnBothSides() {
        check(2, cases -> Stream.of(0, 30, 0, 30, 30).map(cases::instanceWrites).toList(), this::followInstances);
    }

    /// Each case gets its own Consul, because a snapshot has all data of a server.
    private <C> void check(int cases, Function<MigrationCases, C> generator, Procedure<C> migration) {
        Differential.of((Random random) -> generator.apply(new MigrationCases(random)), generated -> {
                    found.clear();
                    try (var consul = SecuredServer.consul(Files.createTempDirectory(folder, "consul"))) {
                        migration.run(consul, generated);
                    } catch (AssertionError e) {
                        found.add(new Difference("command", "", "success", e.toString()));
                    }
                    return List.copyOf(found);
                })
                .check(cases);
    }

    private void copyOnce(SecuredServer consul, List<String> writes, Way... ways) throws IOException {
        new MigrationCases.Writer(consul).write(writes);
        Polling.await(
                "Consul has given each legacy token an ID",
                () -> list(consul, "acl/tokens").stream()
                        .noneMatch(token -> text(token, "AccessorID").isEmpty()));
        Map<String, String> secrets = new HashMap<>();
        for (JsonObject token : list(consul, "acl/tokens")) {
            String id = text(token, "AccessorID");
            secrets.put(id, text(get(consul, "acl/token/" + id), "SecretID"));
        }
        for (Way way : ways) {
            String source = switch (way) {
                case SNAPSHOT -> {
                    consul.command(folder, "snapshot", "save", "backup.snap");
                    yield folder.resolve("backup.snap").toString();
                }
                case EXPORT ->
                    Files.writeString(folder.resolve("keys.json"), consul.command(folder, "kv", "export"))
                            + " --make-permanent";
                case RUNNING -> "--from 127.0.0.1:" + consul.http();
            };
            try (var member = SecuredServer.member();
                    var ctl = new MigrateCtl(member.cluster(), MANAGEMENT)) {
                Map<String, Integer> omissions = new TreeMap<>();
                var expected = promised(way, consul, secrets, omissions);
                String output = ctl.run(
                        omissions.isEmpty() ? 0 : 3,
                        "from consul %s --user %s --to 127.0.0.1:%d".formatted(source, ROOT, member.http()));
                omissions.forEach((kind, count) ->
                        requireLine(way, output, "does not carry over: " + kind + " (" + count + ": "));
                if (way == Way.EXPORT) {
                    compare(way, expected, keys(member.bootstrapped()));
                } else {
                    var actual = everything(member, secrets);
                    actual.values().removeIf(item -> text(item, "Node").equals("m0"));
                    compare(way, expected, actual);
                }
            }
        }
    }

    /// Returns the items that the cluster must get, and counts the others by their line in the report.
    private static Map<String, JsonObject> promised(
            Way way, SecuredServer consul, Map<String, String> secrets, Map<String, Integer> omissions) {
        Map<String, JsonObject> all = way == Way.EXPORT ? keys(consul) : everything(consul, secrets);
        Map<String, JsonObject> promised = new TreeMap<>();
        List<String> deleting = list(consul, "session/list").stream()
                .filter(session ->
                        way == Way.SNAPSHOT && text(session, "Behavior").equals("delete"))
                .map(session -> text(session, "ID"))
                .toList();
        all.forEach((name, item) -> {
            String kind = name.split(" ", 2)[0];
            boolean isOfProxy = kind.equals("check")
                    && all.getOrDefault("service " + text(item, "Node") + " " + text(item, "ServiceID"), item)
                            .has("Kind");
            if (kind.equals("key") && way == Way.RUNNING
                    || text(item, "Node").equals("m0") && (!kind.equals("service") || name.endsWith(" consul"))
                    || isOfProxy) {
                return;
            }
            String omission = omission(kind, item, deleting);
            if (!omission.isEmpty()) {
                omissions.merge(omission, 1, Integer::sum);
                return;
            }
            Map.of("Token", "tokens in prepared queries", "Definition", "definitions of external checks")
                    .forEach((field, line) -> {
                        if (item.remove(field) != null) {
                            omissions.merge(line, 1, Integer::sum);
                        }
                    });
            item.asMap().keySet().removeAll(Set.of("Session", "LockIndex"));
            promised.put(name, item);
        });
        return promised;
    }

    /// Returns the beginning of the line that must report an item, or an empty string if it moves.
    private static String omission(String kind, JsonObject item, List<String> deleting) {
        return switch (kind) {
            case "key" -> {
                if (text(item, "Key").startsWith("/")) {
                    yield "keys that begin with a slash";
                }
                if (text(item, "Key").contains("\uFFFD")) {
                    yield "keys whose names are not UTF-8";
                }
                yield deleting.contains(text(item, "Session")) ? "keys that are deleted with their session" : "";
            }
            case "query" ->
                item.has("Session") || !item.has("Name") && !item.has("Template")
                        ? "queries with a session or without a name"
                        : item.getAsJsonObject("Service").has("Connect") ? "queries for the service mesh" : "";
            case "service" ->
                item.has("Kind") || text(item, "Node").equals("m0") ? "services of agents and of the mesh" : "";
            case "token" ->
                item.has("Rules")
                        ? "tokens of Consul before 1.4"
                        : text(item, "SecretID").matches("short|.*:.*")
                                ? "tokens whose secret is short or has a colon"
                                : "";
            default -> "";
        };
    }

    /// Each list of writes belongs to one phase. The writes before a switch and before a rollback get
    /// no time to be copied, so the command itself must wait for them.
    private void followKeys(SecuredServer consul, List<List<String>> phases) {
        consul.ok(MANAGEMENT, policy("app", "key_prefix '' { policy = 'write' }"));
        try (var member = memberWithoutAcls();
                var ctl = new MigrateCtl(member.cluster(), MANAGEMENT)) {
            var toConsul = new MigrationCases.Writer(consul);
            var toMember = new MigrationCases.Writer(member);
            String from = "consul --from 127.0.0.1:" + consul.http();
            consul.ok(MANAGEMENT, "PUT kv/binary%FF v");
            requireLine("check", ctl.run(1, "check " + from), "is not UTF-8");
            consul.ok(MANAGEMENT, "DELETE kv/binary%FF");
            for (int phase = 0; phase < phases.size(); phase++) {
                boolean isSwitched = phase == 3 || phase == 4;
                (isSwitched ? toMember : toConsul).write(phases.get(phase));
                var expected = liveKeys(isSwitched ? member : consul);
                switch (phase) {
                    case 0 -> {
                        ctl.start("follow " + from).awaitOutput("phase: following");
                        consul.ok(MANAGEMENT, "PUT kv/binary%FF v");
                        requireLine("verify", ctl.run(1, "verify consul"), "is not UTF-8");
                        consul.ok(MANAGEMENT, "DELETE kv/binary%FF");
                    }
                    case 2 -> ctl.run(0, "switch");
                    case 4 -> ctl.run(0, "rollback");
                    default -> awaitEqual(expected, () -> liveKeys(isSwitched ? consul : member));
                }
                compare("consul in phase " + phase, expected, liveKeys(consul));
                compare("cluster in phase " + phase, expected, liveKeys(member));
                if (!found.isEmpty()) {
                    return;
                }
            }
        }
    }

    /// Returns the keys without those of the follower. A held key shows whether it is held, but not by
    /// which session, because a stand-in has another one.
    private static Map<String, JsonObject> liveKeys(SecuredServer server) {
        var keys = keys(server);
        keys.keySet().removeIf(name -> name.startsWith("key althing-migration/"));
        for (JsonObject key : keys.values()) {
            key.addProperty("isHeld", key.remove("Session") != null);
            key.remove("LockIndex");
        }
        return keys;
    }

    /// Consul's instances have the numbers from 0, and those of the cluster have the numbers from 30.
    private void followInstances(SecuredServer consul, List<List<String>> writes) {
        try (var member = memberWithoutAcls();
                var ctl = new MigrateCtl(member.cluster(), MANAGEMENT)) {
            var toConsul = new MigrationCases.Writer(consul);
            var toMember = new MigrationCases.Writer(member);
            String from = "consul-services --from 127.0.0.1:" + consul.http();
            toConsul.write(writes.get(0));
            toMember.write(writes.get(1));
            String report = ctl.run(0, "check " + from);
            Stream.of(consul, member).forEach(side -> promisedCopies(side, line -> requireLine("check", report, line)));
            var follower = ctl.start("follow " + from + " --interval 50").awaitOutput("phase: following");
            compareInstances("first", consul, member);
            toConsul.write(writes.get(2));
            toMember.write(writes.get(3));
            compareInstances("changed", consul, member);

            toMember.write(writes.get(2));
            for (JsonObject instance : instances(consul, false).values()) {
                consul.send(MANAGEMENT, "PUT agent/service/deregister/" + encoded(text(instance, "ID")));
                var entry = Map.of("Node", text(instance, "Node"), "ServiceID", text(instance, "ID"));
                consul.ok(MANAGEMENT, "PUT catalog/deregister " + new Gson().toJson(entry));
            }
            ctl.run(0, "switch");
            toMember.write(writes.get(4));
            compareInstances("switched", consul, member);
            ctl.run(0, "rollback");
            compareInstances("rolled-back", consul, member);
            var moved = instances(member, false);
            ctl.run(0, "finish --force");
            follower.awaitExit(0);
            compare("finished consul", Map.of(), instances(consul, true));
            compare("finished cluster", Map.of(), instances(member, true));
            compare("finished originals", moved, instances(member, false));
        }
    }

    private void compareInstances(String phase, SecuredServer consul, SecuredServer member) {
        Map.of("to-cluster", List.of(consul, member), "to-consul", List.of(member, consul))
                .forEach((direction, sides) -> {
                    var expected = promisedCopies(sides.getFirst(), _ -> {});
                    awaitEqual(expected, () -> instances(sides.getLast(), true));
                    compare(direction + " " + phase, expected, instances(sides.getLast(), true));
                });
    }

    /// Returns the copies that the other registry must get.
    ///
    /// @param omissions receives the lines with which `check` must report what is not copied
    private static Map<String, JsonObject> promisedCopies(SecuredServer registry, Consumer<String> omissions) {
        Map<String, JsonObject> copies = new TreeMap<>();
        instances(registry, false).forEach((port, instance) -> {
            if (text(instance, "Service").contains("//")) {
                omissions.accept("services whose names Consul cannot have in a URL are not copied");
            } else if (instance.has("Kind")) {
                omissions.accept("proxies and gateways of the service mesh are not copied");
            } else {
                // Consul allows 64 entries of metadata, and a copy needs one for the mark of the migration.
                if (instance.getAsJsonObject("Meta").remove("m64") != null) {
                    omissions.accept("metadata that Consul would reject is not copied");
                }
                instance.asMap().keySet().removeAll(Set.of("ID", "Node"));
                copies.put(port, instance);
            }
        });
        return copies;
    }

    private static SecuredServer memberWithoutAcls() {
        var cluster = TestCluster.inJvm(1).withProtocols("consul").startAll();
        return new SecuredServer(cluster.protocolPort(0, "consul"), 0, cluster);
    }

    private void awaitEqual(Map<String, JsonObject> expected, Supplier<Map<String, JsonObject>> actual) {
        if (found.isEmpty()) {
            Polling.isTrueWithin(Duration.ofSeconds(30), () -> expected.equals(actual.get()));
        }
    }

    private void compare(Object subject, Map<String, JsonObject> expected, Map<String, JsonObject> actual) {
        found.addAll(Difference.between(subject, expected, actual));
    }

    private void requireLine(Object subject, String output, String line) {
        if (!output.contains(line)) {
            found.add(new Difference(subject.toString(), "/report", line, output));
        }
    }
}
