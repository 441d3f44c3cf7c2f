package io.althing.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.command.Command;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CompactionStepsTest {
    private final StoreFixture fixture = new StoreFixture();

    @BeforeEach
    void compact() {
        write(2_000);
        fixture.apply(new Command.Compact(fixture.store.revision()));
    }

    private void write(int revisions) {
        for (int i = 0; i < revisions; i++) {
            fixture.put("a", "x");
        }
    }

    private long versionsOfNextStep() {
        long before = fixture.store.compactedVersions();
        fixture.store.maintenance().compactStep();
        return fixture.store.compactedVersions() - before;
    }

    @Test
    void aWriteWaitsForFewOldVersions() {
        assertThat(versionsOfNextStep()).isBetween(1L, 64L);
        write(1);
        assertThat(versionsOfNextStep()).isBetween(1L, 64L);
    }

    @Test
    void stepsGrowSoThatWritersCannotOutrunThem() {
        fixture.store.maintenance().compactStep();
        write(300);
        assertThat(versionsOfNextStep()).isEqualTo(600);
    }
}
