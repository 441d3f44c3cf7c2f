package io.althing.cli.migrate.live;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.althing.api.v1.Migration;
import io.althing.api.v1.MigrationProgress;
import org.junit.jupiter.api.Test;

class MigrationStatusTest {
    private static String writableSide(Migration.Phase phase, String sourceLock) {
        return MigrationStatus.writableSide(Migration.newBuilder()
                .setKind("etcd")
                .setPhase(phase)
                .setProgress(MigrationProgress.newBuilder().setSourceLock(ByteString.copyFromUtf8(sourceLock)))
                .build());
    }

    @Test
    void noSideIsCalledWritableWhileBothAreClosed() {
        assertThat(writableSide(Migration.Phase.SWITCHING, "")).isEqualTo("clients write to the source");
        assertThat(writableSide(Migration.Phase.SWITCHING, "roles")).startsWith("writes are paused on both sides");
        assertThat(writableSide(Migration.Phase.SWITCHED, "roles")).isEqualTo("clients write to the cluster");
        assertThat(writableSide(Migration.Phase.ROLLING_BACK, "roles")).startsWith("writes are paused on both sides");
    }

    @Test
    void theLagGrowsAsSoonAsAReportIsOverdue() {
        var migration = Migration.newBuilder()
                .setProgress(MigrationProgress.newBuilder().setLagMillis(100));
        assertThat(MigrationStatus.lagMillis(migration.setSilenceMillis(900).build()))
                .isEqualTo(100);
        assertThat(MigrationStatus.lagMillis(migration.setSilenceMillis(5_000).build()))
                .isEqualTo(5_100);
    }
}
