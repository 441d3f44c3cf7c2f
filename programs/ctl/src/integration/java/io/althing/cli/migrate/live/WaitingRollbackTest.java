package io.althing.cli.migrate.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.api.v1.BeginMigrationRequest;
import io.althing.api.v1.Migration;
import io.althing.cli.migrate.engine.ClusterCalls;
import io.althing.client.migration.Migrations;
import io.althing.testkit.TestCluster;
import io.althing.testkit.migration.MigrateCtl;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A rollback waits for a source whose number does not catch up. A real source is that slow only on
/// an overloaded machine.
@Timeout(120)
@Tag("extended")
class WaitingRollbackTest {
    @Test
    void theOperatorSeesTheGapAndTheNextStepUntilTheSourceHasCaughtUp() {
        var source = new LaggingSource();
        var threads = Executors.newSingleThreadExecutor();
        try (var cluster = TestCluster.inJvm(1).startAll();
                var althing = cluster.connect();
                var ctl = new MigrateCtl(cluster, "")) {
            try {
                Migrations calls = althing.migrations();
                Migration begun = calls.begin(BeginMigrationRequest.newBuilder()
                                .setName("old")
                                .setKind("etcd")
                                .setSource("old:2379")
                                .build())
                        .await();
                var _ = threads.submit(
                        () -> source.follower(calls, begun, "follower").run(false));
                Polling.await(
                        "the first copy ends",
                        () -> ClusterCalls.of(calls).find("old").orElseThrow().getPhase() == Migration.Phase.FOLLOWING);
                ctl.run(0, "switch");

                var first = ctl.start("rollback").awaitOutput("it is 5000 behind");
                assertThat(ctl.run(0, "status"))
                        .contains("clients write to the cluster", "it is 5000 behind", "reduce or stop");
                assertThat(ctl.run(1, "finish")).contains("a rollback is waiting");
                first.kill();
                assertThat(ctl.run(1, "rollback --wait 1"))
                        .containsPattern("not ready after 1 s.*5000 behind.*reduce or stop.*write to the cluster");

                var last = ctl.start("rollback").awaitOutput("it is 5000 behind");
                source.gap = 0;
                assertThat(last.awaitExit(0)).contains("rolled back", "numbers are above the cluster's");
                assertThat(ctl.run(0, "status")).doesNotContain("behind");
            } finally {
                threads.shutdownNow();
                threads.close();
            }
        }
    }

    private static final class LaggingSource extends EmptySource {
        volatile long gap = 5_000;

        @Override
        public long advancePast(long number) {
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
            return gap;
        }
    }
}
