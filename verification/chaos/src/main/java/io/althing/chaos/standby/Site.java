package io.althing.chaos.standby;

import io.althing.chaos.cluster.SiteLink;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.error.AlthingException;
import io.althing.client.standby.Standbys;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// One of the two clusters, whose members are processes.
final class Site implements AutoCloseable {

    /// Half of the round trip between the sites.
    private static final Duration DELAY = Duration.ofMillis(25);

    private static final Duration LIMIT = Duration.ofMinutes(3);

    final String name;
    final TestCluster members;

    /// The link through which the other site reaches this one.
    final SiteLink link;

    private final List<String> standbyFlags = new CopyOnWriteArrayList<>();
    private final Althing client;

    Site(String name, Path root, int size) throws IOException {
        this.name = name;
        this.members = TestCluster.ofProcesses(Files.createDirectories(root.resolve(name)), size)
                .withJvmOptions("-Xmx512m")
                .withFlags(_ -> standbyFlags);
        this.link = new SiteLink(members.endpoints(), DELAY);
        this.client = Althing.connect(
                members.urls(), AlthingOptions.defaults().lazily().timeout(Duration.ofSeconds(5)));
    }

    /// Gives the members `--standby-of` from their next start on.
    void follow(Site other) {
        if (standbyFlags.isEmpty()) {
            standbyFlags.add("--standby-of=" + other.link.urls());
        }
    }

    Althing client() {
        return client;
    }

    void killAll() {
        IntStream.range(0, members.size()).filter(members::isRunning).forEach(members::kill);
    }

    void startAll() {
        IntStream.range(0, members.size()).forEach(members::restart);
    }

    /// Waits until the cluster answers with a status that satisfies the condition.
    void await(String what, Predicate<Standbys.Status> condition) {
        Polling.await(name + " " + what, LIMIT, () -> {
            try {
                return condition.test(client.standbys().status().await());
            } catch (AlthingException _) {
                return false;
            }
        });
    }

    /// Waits until the cluster is a standby that has compared its state hash and is current.
    void awaitFollowing() {
        await(
                "follows its primary",
                status -> status.progress()
                        .filter(progress -> progress.checkedIndex() > 0
                                && progress.problem().isEmpty())
                        .flatMap(Standbys.Progress::lag)
                        .filter(lag -> lag.toSeconds() < 2)
                        .isPresent());
    }

    @Override
    public void close() throws IOException {
        client.close();
        killAll();
        members.close();
        link.close();
    }
}
