package io.althing.node.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.PrimarySource;
import io.althing.node.PrimarySource.Identity;
import io.althing.node.PrimarySource.Page;
import io.althing.store.cluster.StandbyReport;
import io.althing.store.cluster.StandbyState;
import io.althing.store.command.SiteChange;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// A primary of version 1.0 reports a gap in its log for entries that it has applied, but not yet written.
class RemotePrimaryTest {
    private static final Identity PRIMARY = new Identity(7, 1, 0, true, 1, 9, List.of(), null);
    private static final StandbyReport STANDBY = new StandbyReport(8, List.of(), 5, 0, 0);
    private static final Page GAP = Page.withoutEntries(PRIMARY);

    private Page next = GAP;

    private final PrimarySource log = (PrimarySource) Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {PrimarySource.class},
            (_, _, _) -> CompletableFuture.completedFuture(next));

    /// Version 1.0 ignores the last byte of a read.
    private final RemotePrimary oldPrimary =
            new RemotePrimary(request -> RemotePrimary.answer(Arrays.copyOf(request, request.length - 1), log));

    @Test
    void onlyALastingGapStopsTheStandby() {
        expectRetries();
        var nothingNew = new SiteChange.Follow(5, List.of(), OptionalLong.empty(), StandbyState.Progress.NONE);
        next = new Page(PRIMARY, nothingNew, true, 0, null);
        assertThat(oldPrimary.read(7, STANDBY)).isCompletedWithValue(next);

        next = GAP;
        expectRetries();
        assertThat(oldPrimary.read(7, STANDBY)).isCompletedWithValue(GAP);
    }

    private void expectRetries() {
        for (int i = 0; i < 120; i++) {
            var read = oldPrimary.read(7, STANDBY);
            assertThat(read).isCompletedExceptionally();
            assertThat(SourceHistory.problemOf(StandbyState.NONE, OwnCluster.messageOf(read.exceptionNow())))
                    .doesNotStartWith(StandbyState.STOPPED);
        }
    }

    @Test
    void anotherClusterIsReportedAtOnce() {
        assertThat(oldPrimary.read(6, STANDBY)).isCompletedWithValue(GAP);
    }
}
