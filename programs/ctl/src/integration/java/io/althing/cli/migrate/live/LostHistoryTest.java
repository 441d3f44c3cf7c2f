package io.althing.cli.migrate.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.migrate.etcd.EtcdConnector;
import io.althing.cli.terminal.Terminal;
import io.althing.client.Althing;
import io.althing.client.error.AccessDeniedException;
import io.althing.client.error.AlthingException;
import io.althing.client.error.CompactedException;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Keys;
import io.althing.client.kv.Put;
import io.althing.client.watch.Watch;
import io.althing.client.watch.WatchEvent;
import io.althing.client.watch.WatchListener;
import io.althing.testkit.TestCluster;
import io.althing.testkit.migration.MigrateCtl;
import io.althing.testkit.migration.OldSystem;
import io.althing.testkit.migration.StoreClient;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What a real source and its clients see when the source loses its data, or when they change sides
/// late. The simulator in `MigrationSimulationTest` searches for further cases.
@Tag("extended")
@Timeout(300)
class LostHistoryTest {
    private static MigrateCtl.Running follow(MigrateCtl ctl, OldSystem old) {
        return ctl.start("follow " + String.join(" ", old.options()) + " --prefix app/");
    }

    @ParameterizedTest
    @EnumSource(
            value = OldSystem.Kind.class,
            names = {"ETCD", "CONSUL"})
    @Tag("thorough")
    void aSourceThatComesBackEmptyStopsTheMigrationUntilTheOperatorChooses(OldSystem.Kind kind, @TempDir Path folder)
            throws Exception {
        try (var cluster = TestCluster.inJvm(1).withProtocols(kind.label()).startAll();
                var old = OldSystem.start(kind, 1, folder);
                var ctl = new MigrateCtl(cluster, OldSystem.SECRET);
                StoreClient here = old.connect(cluster)) {
            try (StoreClient source = old.connect(true)) {
                source.fill(0, 50, "old");
            }
            var first = follow(ctl, old).awaitOutput("phase: following");
            ctl.run(0, "switch");
            here.write(1, "new");
            old.comeBackEmpty(folder);

            assertThat(ctl.run(1, "rollback")).contains("lacks the mark", "--keep cluster", "--keep source");
            first.kill();
            var second = follow(ctl, old).awaitOutput("STOPPED");
            assertThat(ctl.run(1, "rollback")).contains("has stopped");
            assertThat(cluster.metrics(0)).containsPattern("althing_migration_stopped.* 1");
            assertThat(here.folder(0)).hasSize(50);

            try (StoreClient source = old.connect(true)) {
                source.write(77, "of a stranger");
                ctl.run(0, "resume --keep cluster");
                second.awaitOutput("copied or compared");
                ctl.run(0, "rollback");
                assertThat(source.folder(0)).hasSize(50).isEqualTo(here.folder(0));
            }
            ctl.run(0, "finish --force");
            String file = second.output().replaceFirst("(?s).*1 replaced items in (\\S+).*", "$1");
            assertThat(ctl.run(0, "recover --write " + file)).contains(StoreClient.name(77));
            assertThat(here.folder(0)).containsEntry(StoreClient.name(77), "of a stranger");
        }
    }

    @ParameterizedTest
    @Tag("thorough")
    @EnumSource(
            value = OldSystem.Kind.class,
            names = {"ETCD", "CONSUL"})
    void aRestartedFollowerSavesStrayWritesBeforeItOverwritesThem(OldSystem.Kind kind, @TempDir Path folder)
            throws Exception {
        try (var cluster = TestCluster.inJvm(1).withProtocols(kind.label()).startAll();
                var old = OldSystem.start(kind, 1, folder);
                var ctl = new MigrateCtl(cluster, OldSystem.SECRET);
                StoreClient here = old.connect(cluster);
                StoreClient source = old.connect(true)) {
            source.fill(0, 3, "old");
            var first = follow(ctl, old).awaitOutput("phase: following");
            ctl.run(0, "switch");
            source.write(1, "reported stray");
            first.awaitOutput("the source was changed after the switch");
            // This copy stores the positions of the feeds.
            here.write(0, "new");
            awaitNewValues(source, 1);
            first.kill();
            source.write(2, "unseen stray");
            here.write(1, "new");
            here.write(2, "new");

            var second = follow(ctl, old);
            awaitNewValues(source, 3);
            ctl.run(0, "finish --force");
            Pattern.compile("replaced items in (\\S+)")
                    .matcher(second.output())
                    .results()
                    .forEach(file -> ctl.run(0, "recover --write " + file.group(1)));
            assertThat(here.folder(0)).containsValues("reported stray", "unseen stray");
        }
    }

    private static void awaitNewValues(StoreClient side, int count) {
        Polling.await(count + " keys are copied", () -> {
            try {
                return Collections.frequency(side.folder(0).values(), "new") == count;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private static KeyValue read(Althing side) {
        return side.kv().get("app/key").await().orElseThrow();
    }

    /// Returns how a watch from after a revision ends, and fails if it gets an event first.
    private static AlthingException endOfWatch(Althing side, long revision) {
        var end = new CompletableFuture<AlthingException>();
        try (var _ = side.watches().watch(Watch.of(Keys.prefix("app/")).since(revision + 1), new WatchListener() {
            @Override
            public void onEvents(List<WatchEvent> events) {
                end.completeExceptionally(new AssertionError("the watch continues with " + events));
            }

            @Override
            public void onEnd(AlthingException failure) {
                end.complete(failure);
            }
        })) {
            return end.join();
        }
    }

    @Test
    void lateClientsOfEtcdAreNotMisled(@TempDir Path folder) throws Exception {
        try (var cluster = TestCluster.inJvm(1).withProtocols("etcd").startAll();
                var old = OldSystem.start(OldSystem.Kind.ETCD, 1, folder);
                var ctl = new MigrateCtl(cluster, OldSystem.SECRET);
                Althing here = cluster.connect();
                Althing app = old.etcd("app")) {
            IntStream.range(0, 5)
                    .forEach(i -> app.kv().put("app/key", "old " + i).await());
            long lease = app.leases().grant(Duration.ofHours(1)).await().id();
            app.kv().put(Put.of("app/lock", "mine").withLease(lease)).await();
            var follower = follow(ctl, old).awaitOutput("phase: following");
            ctl.run(0, "switch");
            assertThat(read(here).version()).isEqualTo(5);

            // etcd 3.7 renews a lease for the same users who may revoke it.
            assertThat(app.leases().renew(lease).await()).isPresent();
            app.leases().revoke(lease).await();
            Polling.await(
                    "the stand-in ends", () -> here.kv().get("app/lock").await().isEmpty());
            assertThatThrownBy(() -> app.kv().put("app/lock", "again").await())
                    .isInstanceOf(AccessDeniedException.class);

            follower.kill();
            Map<Long, String> values = new TreeMap<>();
            IntStream.range(0, 400)
                    .forEach(i -> values.put(
                            here.kv().put("app/key", "new " + i).await().revision(), "new " + i));
            follow(ctl, old);
            Polling.await("the way back has the key", () -> read(app).version() == 405);
            KeyValue copy = read(app);
            assertThat(values).doesNotContainKey(copy.modRevision());
            here.kv().put("app/key", "last").await();
            assertThat(endOfWatch(here, copy.modRevision())).isInstanceOf(CompactedException.class);

            KeyValue last = read(here);
            ctl.run(0, "rollback");
            assertThat(read(app).version()).isEqualTo(last.version());
            assertThat(values).doesNotContainKey(read(app).modRevision());
            assertThat(app.kv().put("app/key", "back").await().revision()).isGreaterThan(last.modRevision());
            assertThat(endOfWatch(app, last.modRevision())).isInstanceOf(CompactedException.class);
            assertThat(endOfWatch(here, last.modRevision())).hasMessageContaining("watch them there");
        }
    }

    @Test
    @Tag("thorough")
    void theAdapterLogsInAgainWhenAnEmptyEtcdWaitsForTheIndexOfItsToken(@TempDir Path folder) throws Exception {
        var connector = new EtcdConnector();
        Arguments.commandLine(connector).parseArgs("--from-user", "root");
        var options = new CommonOptions(new Terminal(
                InputStream.nullInputStream(),
                System.out,
                System.err,
                Map.of("ALTHING_FROM_PASSWORD", OldSystem.SECRET),
                null));
        try (var old = OldSystem.start(OldSystem.Kind.ETCD, 1, folder)) {
            try (StoreClient client = old.connect(true)) {
                for (int i = 0; i < 200; i++) {
                    client.write(i, "old");
                }
            }
            try (var source = connector.open(
                    new SourceSystem.Location(
                            "etcd", old.options().get(old.options().indexOf("--from") + 1), ""),
                    options)) {
                source.replaceMark("", "first");
                old.comeBackEmpty(folder);
                // This call may succeed, if etcd gives up its wait just before the client does.
                var _ = catchThrowable(source::mark);
                assertThat(source.mark()).isEmpty();
            }
        }
    }
}
