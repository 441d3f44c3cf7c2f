package io.althing.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.access.ProtocolWrites;
import io.althing.access.ProtocolWrites.Protocol;
import io.althing.access.ProtocolWrites.Receipt;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.compatibility.terraform.TerraformProgram;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.Features;
import io.althing.server.CtlRunner;
import io.althing.store.cluster.FeatureLevel;
import io.althing.testkit.RestartingCluster;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ReleasedVersion;
import io.althing.upgrade.VersionedCluster.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.function.Executable;

/// Upgrades a cluster from the oldest [ReleasedVersion] to this build. The cluster has three members,
/// authentication, backups, a standby, and clients of all protocols with open work. The property
/// `althing.from` selects another release.
///
/// The tests are the phases of one upgrade. Each of them also runs alone, and reports all its
/// failed checks.
@Tag("thorough")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class UpgradeAndRollbackTest {
    private static final System.Logger LOG = System.getLogger(UpgradeAndRollbackTest.class.getName());
    private static final ReleasedVersion RELEASE =
            ReleasedVersion.selected().findFirst().orElseThrow();
    private static final int MEMBERS = 3;
    private static final String PASSWORD = "the password of root";
    private static final Pattern ALARMING =
            Pattern.compile("\\b(ERROR|SEVERE)\\b|needs feature level|event=backup_end_kept");

    /// The protocols that need a flag. `all` would include a plug-in that only this JVM has.
    private static final String[] PROTOCOLS = Stream.of(Protocol.values())
            .filter(protocol -> protocol != Protocol.ETCD && protocol != Protocol.NATIVE)
            .map(Protocol::toString)
            .toArray(String[]::new);

    private final List<AutoCloseable> resources = new ArrayList<>();
    private final List<OpenWork> openWork = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private final Set<String> reportedLines = new HashSet<>();
    private Path folder;
    private String masterKeyFlag;
    private VersionedCluster primary;
    private VersionedCluster standby;
    private WriteLoad load;
    private ClientLibraries libraries;
    private TerraformProgram tofu;
    private int checkedWrites;

    @BeforeAll
    void fillAClusterOfTheOldVersion() throws Exception {
        folder = Path.of("target/upgrade").toAbsolutePath();
        FileTrees.delete(folder);
        String key = "2026-01-01 " + Base64.getEncoder().encodeToString(new byte[32]);
        masterKeyFlag = "--secret-keys=file:"
                + Files.writeString(Files.createDirectories(folder).resolve("keys"), key);
        tofu = new TerraformProgram("tofu", folder.resolve("tofu")).write("main.tf", """
                variable "run" {}
                resource "terraform_data" "job" { input = var.run }
                """);
        primary = prepare("primary", MEMBERS, "--backup-to=" + folder.resolve("backup"), "--backup-interval=2s");
        TestCluster members = primary.members;
        RestartingCluster.advertise(members, "--apollo-service-addresses", "apollo-listen-urls");
        RestartingCluster.advertise(members, "--redis-advertised-addresses", "redis-listen-urls");
        RestartingCluster.advertise(members, "--rocketmq-advertised-addresses", "rocketmq-classic-listen-urls");
        libraries = closedLater(new ClientLibraries(members, folder.resolve("clients")));
        members.startAll();
        // The load of writes does not log in. The SDK and the client libraries do.
        Stream.of(Protocol.values())
                .forEach(protocol -> primary.ctl("auth", "allow-anonymous", protocol.toString(), "root"));
        members.enableAuthentication(PASSWORD);

        openWork.add(new ProtocolWork(members, PASSWORD));
        openWork.add(RELEASE.create(OpenWork.class, SdkApplication.class, members.urls(), PASSWORD));
        tofu.useBackend(members.url(0), "job").init();
        standby = prepare(
                "standby",
                1,
                "--standby-of=" + String.join(",", members.urls()),
                "--standby-user=root",
                "--standby-password-file=" + Files.writeString(folder.resolve("password"), PASSWORD));
        standby.members.startAll();
        try (Althing root = members.connect(AlthingOptions.defaults().login("root", PASSWORD))) {
            libraries.start(root);
        }
        var writes = closedLater(new ProtocolWrites(members));
        load = closedLater(new WriteLoad(writes, MEMBERS));
        checkEverything("before the upgrade");
        for (Feature feature : Features.installed()) {
            String rows = Pattern.quote("althing_feature_rows{feature=\"" + feature.name() + "\"}");
            check(
                    feature.name() + " has data",
                    () -> assertThat(members.metric(0, rows)).isPositive());
        }
    }

    private VersionedCluster prepare(String name, int size, String... flags) throws IOException {
        var cluster = new VersionedCluster(RELEASE, folder.resolve(name), size);
        closedLater(cluster.members)
                .withProtocols(PROTOCOLS)
                .withFlags(masterKeyFlag, "--bcrypt-cost=4", "--auth-token-ttl=7200")
                .withFlags(flags);
        return cluster;
    }

    private <T extends AutoCloseable> T closedLater(T resource) {
        resources.add(resource);
        return resource;
    }

    @AfterEach
    void reportFailures() {
        String all = String.join("\n", failures);
        failures.clear();
        assertThat(all).as("the failed checks; the logs are in %s", folder).isEmpty();
    }

    @AfterAll
    void stopEverything() {
        openWork.forEach(work -> resources.add(work::disconnect));
        Assertions.assertAll(resources.reversed().stream().<Executable>map(resource -> resource::close));
    }

    @Test
    @Order(1)
    void aBackupOfTheOldVersionIsRestored() throws IOException {
        restoreTheBackup("restored-old");
    }

    @Test
    @Order(2)
    void theMembersAreUpgradedWithTheWayBackOpen() {
        standby.changeAll(Version.HELD_BACK);
        changeWithAKilledLeader(Version.HELD_BACK);
        primary.awaitLevel(RELEASE.featureLevel());
    }

    @Test
    @Order(3)
    void theMembersAreRolledBack() {
        upgradeWithoutChecks();
        changeWithAKilledLeader(Version.OLD);
        standby.changeAll(Version.OLD);
        check("the standby is rolled back", () -> awaitStandby(primary.compareHashes()));
    }

    /// The leader keeps its version while both followers change theirs, and is then killed. So each
    /// version leads the other one.
    private void changeWithAKilledLeader(Version version) {
        List<Integer> order = primary.leaderLast();
        primary.change(order.get(0), version);
        checkEverything("one member is " + version);
        primary.change(order.get(1), version);
        primary.killLeader();
        checkEverything("two members are " + version + ", and the leader was killed");
        primary.change(order.get(2), version);
        checkEverything("all members are " + version);
    }

    /// Does nothing if the previous phase has run.
    private void upgradeWithoutChecks() {
        standby.changeAll(Version.HELD_BACK);
        primary.changeAll(Version.HELD_BACK);
    }

    @Test
    @Order(4)
    void ctlUpgradesTheMembersAgain() throws IOException {
        primary.changeAll(Version.OLD);
        standby.changeAll(Version.HELD_BACK);
        // This test is the supervisor. The command asks it for a restart with a file, and waits until that is gone.
        Path request = folder.resolve("restart");
        String command = "echo {name} >'%1$s'; while [ -e '%1$s' ]; do sleep 1; done".formatted(request);
        var ctl = CompletableFuture.supplyAsync(
                () -> primary.ctl("rolling-restart", command),
                Thread.ofPlatform().daemon()::start);
        for (int i = 0; i < MEMBERS; i++) {
            Polling.await(
                    "ctl restarts a member",
                    Duration.ofMinutes(3),
                    () -> request.toFile().length() > 0 || ctl.isDone());
            assertThat(ctl).isNotDone();
            String name = Files.readString(request).strip();
            try {
                primary.change(Integer.parseInt(name.substring(1)), Version.HELD_BACK);
            } finally {
                Files.delete(request);
            }
        }
        ctl.join();
        checkEverything("after the rolling restart");
    }

    @Test
    @Order(5)
    void theLevelRisesWhileAMemberIsKilled() throws IOException {
        upgradeWithoutChecks();
        standby.changeAll(Version.NEW);
        primary.change(0, Version.NEW);
        primary.change(1, Version.NEW);
        primary.members.stop(2);
        int victim = primary.members.leader();
        primary.awaitLevel(RELEASE.featureLevel());
        primary.launch(2, Version.NEW);
        // The leader is the first member that applies the rise. It has not flushed the new formats yet.
        assertThat(Polling.isTrueWithin(
                        Duration.ofMinutes(3),
                        Duration.ofMillis(10),
                        () -> primary.logLines(victim).stream()
                                .anyMatch(line -> line.contains("event=feature_level_raised"))))
                .as("the level rises")
                .isTrue();
        primary.members.kill(victim);
        check("the way back is closed", () -> checkThatTheOldVersionRefuses(victim));
        primary.change(victim, Version.NEW);
        primary.awaitLevel(FeatureLevel.NEWEST);
        checkEverything("after the rise");
    }

    private void checkThatTheOldVersionRefuses(int member) {
        int before = primary.logLines(member).size();
        primary.launch(member, Version.OLD);
        assertThat(ChildProgram.awaitExit(primary.members.process(member))).isNotZero();
        List<String> lines = primary.logLines(member).stream().skip(before).toList();
        reportedLines.addAll(lines);
        // If only the journal has the rise, 1.0.0 can reach a newer entry before it examines the level.
        assertThat(lines).anyMatch(line -> line.contains("uses feature level") || line.contains("batch of version 5"));
    }

    @Test
    @Order(6)
    void theOpenWorkEndsAndTheBackupAndTheStandbyHaveAllWrites() throws IOException {
        standby.changeAll(Version.NEW);
        primary.changeAll(Version.NEW);
        primary.awaitLevel(FeatureLevel.NEWEST);
        load.awaitWritesAtAllMembers();
        load.close();
        libraries.close();
        openWork.forEach(work -> work.lastSteps().forEach(this::check));
        primary.compareHashes();
        check(
                "the primary has all writes",
                () -> assertThat(lostAt(primary, load.acknowledged())).isEmpty());
        check("a backup that spans the rise is restored", () -> restoreTheBackup("restored-new"));
        try (Stream<Path> files = Files.walk(folder.resolve("backup"))) {
            check(
                    "its only full copy is that of the old version",
                    () -> assertThat(files.filter(file -> file.endsWith("manifest")))
                            .hasSize(1));
        }
        standby.ctl("standby", "switch", "--yes");
        assertThat(lostAt(standby, load.acknowledged())).isEmpty();
    }

    private void restoreTheBackup(String name) throws IOException {
        List<Receipt> acknowledged = load.acknowledged();
        awaitBackup(primary.compareHashes());
        VersionedCluster restored = prepare(name, 1);
        String peerUrl = "http://127.0.0.1:" + restored.members.peerPort(0);
        new CtlRunner()
                .run(List.of(
                        "snapshot",
                        "restore",
                        "--from=" + folder.resolve("backup"),
                        masterKeyFlag,
                        "--name=m0",
                        "--data-dir=" + restored.members.directory(0),
                        "--initial-cluster=m0=" + peerUrl,
                        "--initial-advertise-peer-urls=" + peerUrl,
                        "--initial-cluster-token=" + name));
        try (var _ = restored.members) {
            restored.change(0, Version.NEW);
            restored.awaitLevel(FeatureLevel.NEWEST);
            assertThat(lostAt(restored, acknowledged)).isEmpty();
        }
    }

    private static List<String> lostAt(VersionedCluster cluster, List<Receipt> acknowledged) {
        try (var reads = new ProtocolWrites(cluster.members)) {
            return acknowledged.stream()
                    .gather(Gatherers.windowFixed(30))
                    .gather(Gatherers.mapConcurrent(8, reads::lost))
                    .flatMap(List::stream)
                    .toList();
        }
    }

    /// The check for lost writes must be able to fail for each protocol.
    @Test
    @Order(7)
    void aClusterWithoutTheDataLacksEachWrite() {
        List<Receipt> acknowledged = load.acknowledged().stream()
                .filter(each -> each.name().matches("write\\d"))
                .toList();
        try (var empty =
                        TestCluster.inJvm(1, masterKeyFlag).withProtocols("all").startAll();
                var reads = new ProtocolWrites(empty)) {
            assertThat(acknowledged).extracting(Receipt::protocol).contains(Protocol.values());
            assertThat(reads.lost(acknowledged)).hasSameSizeAs(acknowledged);
        }
    }

    private void checkEverything(String moment) {
        var checks = new LinkedHashMap<String, Executable>();
        checks.put("each protocol writes at each member", load::awaitWritesAtAllMembers);
        openWork.forEach(work -> checks.putAll(work.checks()));
        checks.put("no client library needs a restart", libraries::awaitRounds);
        checks.put(
                "Terraform applies", () -> tofu.succeed("apply", "-auto-approve", "-no-color", "-var=run=" + moment));
        checks.put("the states are equal, and have the new writes", () -> {
            List<Receipt> all = load.acknowledged();
            primary.compareHashes();
            List<Receipt> recent = all.subList(checkedWrites, all.size());
            checkedWrites = all.size();
            assertThat(lostAt(primary, recent)).isEmpty();
        });
        checks.put("the standby has the same state", () -> awaitStandby(primary.compareHashes()));
        checks.put("the backup continues", () -> awaitBackup(primary.compareHashes()));
        checks.put(
                "no member logs an error",
                () -> assertThat(Stream.concat(
                                        IntStream.range(0, MEMBERS).mapToObj(primary::logLines),
                                        Stream.of(standby.logLines(0)))
                                .flatMap(List::stream)
                                .filter(ALARMING.asPredicate())
                                .filter(reportedLines::add))
                        .isEmpty());
        checks.forEach((name, check) -> check(moment + ": " + name, check));
        LOG.log(System.Logger.Level.INFO, "{0}: {1} writes are checked", moment, checkedWrites);
    }

    private void awaitStandby(long index) {
        Polling.await(
                "the standby has the hash of the primary",
                () -> standby.members.metric(0, "althing_standby_checked_index") >= index);
        assertThat(standby.members.metric(0, "althing_standby_mismatches_total"))
                .isZero();
    }

    private void awaitBackup(long index) {
        Polling.await(
                "the backup has entry " + index,
                () -> primary.members.metric(primary.members.leader(), "althing_backup_archived_index") >= index);
    }

    private void check(String name, Executable check) {
        try {
            check.execute();
        } catch (Throwable e) {
            LOG.log(System.Logger.Level.WARNING, "failed: " + name, e);
            failures.add("%s: %.1500s".formatted(name, e));
        }
    }
}
