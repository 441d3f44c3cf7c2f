package io.althing.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.datacenter.RegistryLocation;
import io.althing.feature.registry.state.model.Node;
import io.althing.store.cluster.FeatureLevel;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The copy of a data centre follows exactly the sources that continue its history.
@Timeout(180)
@Tag("thorough")
class DatacenterHistoryTest {

    private static TestCluster start(String... flags) {
        TestCluster cluster = TestCluster.inJvm(1, flags).startAll();
        Polling.await(
                "the level has risen",
                () -> cluster.member(0).store().membership().featureLevel() >= FeatureLevel.SECOND);
        return cluster;
    }

    private static void register(TestCluster cluster, String name) {
        var node = new Node(name, "", "10.0.0.1", Collections.emptySortedMap(), Collections.emptySortedMap());
        var done = new CompletableFuture<Object>();
        var request = RegistryRequest.of(new RegistryOperation.PutNode(node, RegistryOperation.ANY));
        cluster.member(0).write(request.command(), done::complete);
        done.join();
    }

    private static List<String> copied(TestCluster local) {
        return RegistryLocation.copyOf("dc2").view(local.member(0).store()).nodes().stream()
                .map(each -> each.value().name())
                .toList();
    }

    /// Returns the copied nodes, once the copy has a node or has stopped.
    private static List<String> awaitCopyOrStop(TestCluster local, String node) {
        try (Althing althing = local.connect()) {
            Polling.await(
                    "the copy has " + node + " or has stopped",
                    () -> copied(local).contains(node)
                            || althing.serviceAdmin()
                                    .datacenters()
                                    .await()
                                    .toString()
                                    .contains("has stopped"));
        }
        return copied(local);
    }

    @Test
    void aSourceThatWentBackAndHasPassedTheRevisionAgainStopsTheCopy(@TempDir Path folder) throws IOException {
        try (TestCluster source = start("--datacenter=dc2");
                TestCluster local = start("--follow-datacenters=dc2=" + source.url(0))) {
            register(source, "early");
            awaitCopyOrStop(local, "early");
            source.stop(0);
            Path data = source.directory(0);
            Path snapshot = folder.resolve("snapshot");
            try (Stream<Path> all = Files.walk(data)) {
                for (Path each : all.toList()) {
                    Files.copy(each, snapshot.resolve(data.relativize(each)), StandardCopyOption.COPY_ATTRIBUTES);
                }
            }
            register(source.startAll(), "lost");
            assertThat(awaitCopyOrStop(local, "lost")).contains("lost");

            local.stop(0);
            source.stop(0);
            Files.move(data, folder.resolve("lost"));
            Files.move(snapshot, data);
            source.startAll();
            IntStream.rangeClosed(0, 30).forEach(i -> register(source, "other-" + i));
            assertThat(awaitCopyOrStop(local.startAll(), "other-30"))
                    .contains("lost")
                    .doesNotContain("other-30");
        }
    }

    @Test
    void theCopyFollowsAPlannedSwitchOfItsSource() {
        try (TestCluster source = start("--datacenter=dc2");
                TestCluster standby = start("--datacenter=dc2", "--standby-of=" + source.url(0));
                TestCluster local = start("--follow-datacenters=dc2=" + source.url(0) + ",dc2=" + standby.url(0));
                Althing operator = standby.connect()) {
            register(source, "before");
            awaitCopyOrStop(local, "before");
            operator.standbys().switchOver().await();
            register(standby, "after");
            assertThat(awaitCopyOrStop(local, "after")).contains("before", "after");
        }
    }
}
