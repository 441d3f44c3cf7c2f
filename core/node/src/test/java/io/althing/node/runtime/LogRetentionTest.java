package io.althing.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.raft.membership.MemberId;
import org.junit.jupiter.api.Test;

class LogRetentionTest {
    private final LogRetention logRetention = new LogRetention();

    @Test
    void withoutABackupTheJournalSizeIsNotRead() {
        assertThat(logRetention.compactionMax(0, () -> {
                    throw new AssertionError("asked");
                }))
                .isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void entriesAreKeptUntilTheyAreArchived() {
        logRetention.archived(100);
        assertThat(logRetention.compactionMax(0, () -> true)).isEqualTo(99);
        logRetention.begin(new MemberId(2), 50);
        assertThat(logRetention.compactionMax(0, () -> true)).isEqualTo(50);
    }

    @Test
    void aBackupThatIsTooFarBehindIsIgnored() {
        logRetention.archived(100);
        logRetention.begin(new MemberId(2), 150);
        assertThat(logRetention.compactionMax(0, () -> false)).isEqualTo(150);
    }
}
