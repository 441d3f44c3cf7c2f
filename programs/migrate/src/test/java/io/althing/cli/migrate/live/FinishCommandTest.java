package io.althing.cli.migrate.live;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.althing.api.v1.Migration;
import io.althing.api.v1.MigrationProgress;
import org.junit.jupiter.api.Test;

class FinishCommandTest {
    private static Migration.Builder switched() {
        return Migration.newBuilder().setKind("zookeeper").setPhase(Migration.Phase.SWITCHED);
    }

    @Test
    void aSourceThatHasComeBackIsNotSaidToBeReadOnly() {
        var closed = MigrationProgress.newBuilder().setSourceLock(ByteString.copyFromUtf8("roles"));
        assertThat(FinishCommand.stateOfSource(closed.build())).contains("stays read-only");
        assertThat(FinishCommand.stateOfSource(closed.setStopped(true).build())).contains("may accept writes");
    }

    @Test
    void aMigrationEndsOnlyWhileItsFollowerCanSeeStrayWrites() {
        assertThat(FinishCommand.obstacle(switched().build())).isNull();
        assertThat(FinishCommand.obstacle(switched().setSilenceMillis(60_000).build()))
                .contains("no follower runs", "ctl migrate follow zookeeper");
        var failing = MigrationProgress.newBuilder().setProblem("no connection");
        assertThat(FinishCommand.obstacle(switched().setProgress(failing).build()))
                .contains("may have missed writes");
        var restarted = MigrationProgress.newBuilder().setComparing(true);
        assertThat(FinishCommand.obstacle(switched().setProgress(restarted).build()))
                .contains("may have missed writes");
    }
}
