package io.althing.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.althing.client.Althing;
import io.althing.client.limits.Teams;
import io.althing.feature.messaging.state.entry.MessagingTables;
import io.althing.feature.messaging.state.entry.StoredSubscription;
import io.althing.node.maintenance.CompactionPolicy;
import io.althing.server.CtlRunner;
import io.althing.server.config.ServerConfig;
import io.althing.server.config.ServerConfigParser;
import io.althing.server.config.Settings;
import io.althing.store.auth.Team;
import io.althing.store.cluster.FeatureLevel;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ReleasedVersion;
import io.althing.upgrade.VersionedCluster.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Members, clients and settings of version 1.0.0 meet those of this build.
@Tag("thorough")
class MixedVersionsTest {
    private static final ReleasedVersion RELEASE = ReleasedVersion.V1_0;

    @TempDir
    Path folder;

    @Test
    void eachVersionCatchesUpFromASnapshotOfTheOther() throws IOException {
        var cluster = new VersionedCluster(RELEASE, folder, 3, AddedFeature.copyTo(folder.resolve("plugin")));
        try (TestCluster members = cluster.members
                .withFlags("--snapshot-count=20", "--snapshot-catchup-entries=5")
                .startAll()) {
            catchUpFromSnapshot(cluster, 0, Version.NEW);
            cluster.change(1, Version.NEW);
            catchUpFromSnapshot(cluster, 2, Version.OLD);

            // One old member holds back the level, and all that it does not know.
            assertThat(members.metric(0, VersionedCluster.LEVEL)).isEqualTo(RELEASE.featureLevel());
            assertThat(CtlRunner.output("doctor", "--all", cluster.endpointsFlag()))
                    .containsPattern("feature level.*m2|m2.*feature level");
            assertThat(members.page(0, AddedFeature.PAGE)).contains("does not have state machine module added");
            assertThat(CtlRunner.output("log", "key", "--endpoints=" + members.url(2)))
                    .contains("use the client of their version");
            assertThat(RELEASE.ctl("log", "key", "--endpoints=" + members.url(0)))
                    .contains("value-99");

            checkTheDataOfTeams(cluster);

            cluster.change(2, Version.NEW);
            cluster.awaitLevel(FeatureLevel.NEWEST);
            Polling.await(
                    "the addition works",
                    () -> members.page(0, AddedFeature.PAGE).equals(AddedFeature.ACCEPTED));
            assertThat(cluster.ctl("log", "key")).contains("value-99");
            cluster.compareHashes();
        }
    }

    /// Member 0 runs the new version, and member 2 the old one.
    private static void checkTheDataOfTeams(VersionedCluster cluster) {
        try (Althing atNew = Althing.connect(cluster.members.url(0));
                Althing atOld = Althing.connect(cluster.members.url(2))) {
            atOld.teams().add("shop").await();
            assertThat(partsOfAnExport(atNew)).isEqualTo(partsOfAnExport(atOld));

            // The export of an upgraded cluster can have this row.
            var table = MessagingTables.SUBSCRIPTIONS;
            var key = new MessagingTables.SubscriptionKey("shop-orders", "shop-billing");
            var value = new StoredSubscription("", 0, List.of(1L), 0, List.of(1L));
            var row = new Teams.DataRow(
                    ByteString.copyFrom(table.bytesOf(key).array()),
                    ByteString.copyFrom(table.encode(value).array()));
            atNew.access().addRole(new Team("shop").frozenRole()).await();
            assertThatThrownBy(() -> atNew.teams()
                            .writeData("shop", "messaging/" + table, List.of(row), false)
                            .await())
                    .hasMessageContaining("needs feature level 2");
        }
    }

    private static List<String> partsOfAnExport(Althing althing) {
        IntFunction<Teams.DataPage> firstPage =
                part -> althing.teams().readData("shop", part, ByteString.EMPTY).await();
        return IntStream.range(0, firstPage.apply(0).parts())
                .mapToObj(firstPage)
                .map(Teams.DataPage::part)
                .toList();
    }

    private static void catchUpFromSnapshot(VersionedCluster cluster, int member, Version version) {
        cluster.members.stop(member);
        try (Althing althing = cluster.members.connect()) {
            for (int i = 0; i < 300; i++) {
                althing.kv().put("key", "value-" + i).await();
            }
        }
        cluster.change(member, version);
        cluster.compareHashes();
        assertThat(cluster.members.metric(member, "althing_snapshots_installed_total"))
                .isPositive();
    }

    @Test
    void theOldSampleOfVariablesTakesEffectBesideAConfigurationFileOrIsRefused() throws Exception {
        Map<String, String> variables = Files.readAllLines(RELEASE.program().resolve("systemd/althing.env")).stream()
                .filter(line -> line.startsWith("ALTHING_"))
                .map(line -> line.split("=", 2))
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
        Path file = Files.writeString(folder.resolve("althing.yaml"), "name: second\n");
        List<String> flags = List.of("--config-file=" + file);

        assertThatThrownBy(() -> ServerConfigParser.parse(Settings.read(flags, variables)))
                .hasMessageStartingWith("ALTHING_NAME and name in " + file + " have different values");

        Files.writeString(file, "name: m1\n");
        ServerConfig config = ServerConfigParser.parse(Settings.read(flags, variables));
        assertThat(config.storage().compaction()).isInstanceOf(CompactionPolicy.Periodic.class);
    }
}
