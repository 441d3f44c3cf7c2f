package io.althing.cli.migrate.live;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.althing.api.v1.BeginMigrationRequest;
import io.althing.api.v1.Migration;
import io.althing.api.v1.MoveMigrationRequest;
import io.althing.cli.migrate.engine.ClusterCalls;
import io.althing.cli.migrate.engine.Follower;
import io.althing.client.migration.Migrations;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A follower is replaced while it closes the source. No real source can be stopped at that point.
@Timeout(120)
class ReplacedFollowerTest {
    @Test
    void aLockThatArrivesAfterTheSuccessorHasOpenedTheSourceIsUndone() throws Exception {
        var source = new SlowlyClosingSource();
        var threads = Executors.newFixedThreadPool(2);
        try (var cluster = TestCluster.inJvm(1)) {
            cluster.startAll();
            try (var althing = cluster.connect()) {
                Migrations calls = althing.migrations();
                Migration begun = calls.begin(BeginMigrationRequest.newBuilder()
                                .setName("old")
                                .setKind("etcd")
                                .setSource("old:2379")
                                .build())
                        .await();
                Future<?> first = threads.submit(
                        () -> source.follower(calls, begun, "first").run(false));
                Polling.await("the first copy ends", () -> current(calls).getPhase() == Migration.Phase.FOLLOWING);
                calls.move(MoveMigrationRequest.newBuilder()
                                .setName("old")
                                .setMove(Migration.Move.SWITCH)
                                .setTimeoutMillis(100_000)
                                .build())
                        .await();
                source.isClosing.join();

                var _ = threads.submit(
                        () -> source.follower(calls, current(calls), "second").run(false));
                Polling.await(
                        "the successor opens the source",
                        () -> current(calls).getProgress().getSourceLock().isEmpty());
                source.mayClose.complete(null);

                assertThat(first.get()).isEqualTo(Follower.End.REPLACED);
                assertThat(source.isClosed).isFalse();
            } finally {
                source.mayClose.complete(null);
                threads.shutdownNow();
                threads.close();
            }
        }
    }

    private static Migration current(Migrations calls) {
        return ClusterCalls.of(calls).find("old").orElseThrow();
    }

    /// An empty source whose `lock` takes effect only when the test allows it.
    private static final class SlowlyClosingSource extends EmptySource {
        final CompletableFuture<Void> isClosing = new CompletableFuture<>();
        final CompletableFuture<Void> mayClose = new CompletableFuture<>();
        volatile boolean isClosed;

        @Override
        public void lock(ByteString plan, boolean isRepeated) {
            isClosing.complete(null);
            mayClose.join();
            isClosed = true;
        }

        @Override
        public void unlock(ByteString plan) {
            isClosed = false;
        }
    }
}
