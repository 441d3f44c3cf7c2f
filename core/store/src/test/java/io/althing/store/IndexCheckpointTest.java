package io.althing.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.command.Command;
import io.althing.store.command.RangeQuery;
import io.althing.store.encoding.ChangeKey;
import io.althing.store.engine.Column;
import java.util.Collections;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// A reopened store has the same content, whenever its index was copied.
class IndexCheckpointTest {
    /// Long enough that a copy takes several steps.
    private static final String LONG = "x".repeat(1_000);

    private static final int KEYS = 500;

    private final StoreFixture storeFixture = new StoreFixture();
    private final Random random = new Random(5);

    private void write() {
        String key = LONG + random.nextInt(KEYS);
        if (random.nextInt(3) == 0) {
            storeFixture.delete(key);
        } else {
            storeFixture.put(key, "" + random.nextInt());
        }
    }

    private void assertOpensAsItIs() {
        var before = storeFixture.store;
        var now = storeFixture.range(StoreFixture.all());
        storeFixture.store.flush();
        var again = Store.open(storeFixture.home.open());
        assertThat(again.range(RangeQuery.of(StoreFixture.all()))).isEqualTo(now);
        assertThat(again.size()).isEqualTo(before.size());
        storeFixture.store = again;
    }

    @Test
    void isConsistentWithConcurrentWritesAndCompaction() {
        for (int turn = 0; turn < 60; turn++) {
            for (int i = 0; i < 100; i++) {
                write();
                if (random.nextInt(20) == 0) {
                    storeFixture.store.checkpointIndex();
                }
            }
            if (random.nextInt(3) > 0) {
                storeFixture.apply(new Command.Compact(storeFixture.store.revision() - random.nextInt(20)));
                storeFixture.sweep();
            }
            if (random.nextInt(3) == 0) {
                assertOpensAsItIs();
            }
        }
    }

    @Test
    void aStartReadsTheCheckpointAndLaterChangesOnly() {
        for (int i = 0; i < KEYS; i++) {
            storeFixture.put(LONG + i, "" + i);
        }
        assertThat(storeFixture.store.checkpointIndex())
                .as("more is left after a step")
                .isTrue();
        assertThat(IndexCheckpoint.checkpointRevision(storeFixture.store.engine()))
                .isZero();
        while (storeFixture.store.checkpointIndex()) {
            // To the end.
        }
        assertThat(IndexCheckpoint.checkpointRevision(storeFixture.store.engine()))
                .isEqualTo(storeFixture.store.revision());
        // Deletes the changes, so that a read of them would be noticed.
        var batch = storeFixture.store.engine().newBatch();
        batch.deleteRange(Column.CHANGES, ChangeKey.from(0), ChangeKey.from(storeFixture.store.revision()));
        storeFixture.store.engine().write(batch);
        assertThat(Store.open(storeFixture.home.open()).size().keys()).isEqualTo(KEYS);
    }

    @Test
    void isDueAfterManyChanges() {
        var puts = Collections.<Command>nCopies(1_000, StoreFixture.putOf("a", ""));
        for (int entry = 1; entry <= 250; entry++) {
            assertThat(storeFixture.store.isIndexCheckpointDue(false)).isFalse();
            assertThat(storeFixture.store.isIndexCheckpointDue(true)).isEqualTo(entry > 25);
            storeFixture.store.apply(1, entry, puts);
            storeFixture.store.publish();
        }
        assertThat(storeFixture.store.isIndexCheckpointDue(false)).isTrue();
        assertThat(storeFixture.store.checkpointIndex()).isFalse();
        assertThat(storeFixture.store.isIndexCheckpointDue(false)).isFalse();
    }
}
