package io.althing.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DiskBudgetTest {
    private static final long MIB = 1 << 20;
    private static final int REQUEST_BYTES = 1_572_864;

    @Test
    void allPartsFitOnEveryDisk() {
        for (long totalBytes = DiskBudget.neededBytes(0, REQUEST_BYTES);
                totalBytes < 1L << 50;
                totalBytes += totalBytes / 3) {
            var budget = new DiskBudget(totalBytes);
            long quotaBytes = budget.keysQuotaBytes() + budget.featuresQuotaBytes();
            assertThat(budget.featuresQuotaBytes()).isGreaterThan(totalBytes / 10);
            assertThat(2 * quotaBytes + budget.journalBytes() + budget.reserveBytes())
                    .isLessThan(totalBytes);
        }
    }

    @Test
    void theNeededSizeIsTheSmallestThatHasSpaceForTheQuotas() {
        for (long quotaBytes = 100 * MIB; quotaBytes < 1L << 45; quotaBytes += quotaBytes / 3) {
            var budget = new DiskBudget(DiskBudget.neededBytes(quotaBytes, REQUEST_BYTES));
            assertThat(budget.totalBytes() - budget.journalBytes() - budget.reserveBytes())
                    .isBetween(quotaBytes, quotaBytes + 16);
        }
    }

    @Test
    void aNewMemberOnALargeAndNearlyFullDiskWritesLittleAndAcceptsData() {
        var budget = new DiskBudget(500_000 * MIB);
        assertThat(budget.reserveFileBytes(0)).isEqualTo(4 * MIB);
        assertThat(budget.isLow(budget.totalBytes() / 100)).isFalse();
    }
}
