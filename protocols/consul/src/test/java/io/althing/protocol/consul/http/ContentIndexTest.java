package io.althing.protocol.consul.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ContentIndexTest {
    private static final ApiResponse EMPTY = ApiResponse.text(200, "[]");
    private static final ApiResponse FILLED = ApiResponse.text(200, "[1]");

    @Test
    void theIndexStaysWithTheResultAndGrowsWithEachChange() {
        long known = ContentIndex.of(EMPTY, 0);
        for (ApiResponse next : new ApiResponse[] {FILLED, EMPTY, ApiResponse.text(404, "[]"), EMPTY}) {
            long index = ContentIndex.of(next, known);

            assertThat(index).isGreaterThan(known).isEqualTo(ContentIndex.of(next, index));
            known = index;
        }
    }

    @Test
    void aRevisionOrAForgedIndexGetsAPositiveIndexThatJavaScriptCanHold() {
        for (long known : new long[] {1, 4_711, (1L << 53) - 1, Long.MAX_VALUE, -1}) {
            assertThat(ContentIndex.of(EMPTY, known))
                    .isEqualTo(ContentIndex.of(EMPTY, 0))
                    .isBetween(1L, (1L << 53) - 1);
        }
    }
}
