package io.althing.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.node.Outcome;
import io.althing.raft.membership.MemberId;
import io.althing.store.Store;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.engine.EngineFailure;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member that finds damage in its store while it runs.
class DamagedStoreTest {
    @Test
    void aMemberStopsForItsRepairAlthoughTheReaderCatchesTheFailure(@TempDir Path root) {
        VirtualCluster cluster = new VirtualCluster(root, 61, 3, 1_000);
        MemberId leader = cluster.awaitLeader();
        MemberId damaged = cluster.follower(leader);
        cluster.put(damaged, "a", "1");
        damagePages(cluster.member(damaged).store());
        cluster.crash(damaged);
        cluster.start(damaged);
        var store = cluster.member(damaged).store();
        assertThat(cluster.stopReason(damaged)).isNull();

        assertThatThrownBy(() -> store.rangeUnchecked(RangeQuery.of(new KeyRange(Bytes.EMPTY, null))))
                .isInstanceOf(EngineFailure.class);

        assertThat(cluster.stopReason(damaged)).contains("a page has a wrong checksum");
        assertThat(cluster.put(leader, "b", "2")).isInstanceOf(Outcome.Answered.class);
    }

    private static void damagePages(Store store) {
        store.checkpointIndex();
        Engine.Batch batch = store.engine().newBatch();
        try (var pages = store.engine().scan(Column.INDEX, new byte[] {'P'}, new byte[] {'P' + 1})) {
            while (pages.next()) {
                byte[] page = pages.value().clone();
                page[0] ^= 1;
                batch.put(Column.INDEX, pages.key(), page);
            }
        }
        store.engine().write(batch);
        store.flush();
    }
}
