package io.althing.feature.registry.service.healthcheck;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.registry.state.model.CheckId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DistributionTest {
    @Test
    void onlyTheChecksOfAFailedMemberMove() {
        Map<Long, Integer> counts = new HashMap<>();
        for (int i = 0; i < 9_000; i++) {
            var check = new CheckId("node" + i % 7, "service:web" + i);
            long before = Distribution.memberFor(check, List.of(1L, 2L, 3L));
            long after = Distribution.memberFor(check, List.of(1L, 3L));
            assertThat(before == 2 || before == after).isTrue();
            counts.merge(before, 1, Integer::sum);
        }
        assertThat(counts.values()).hasSize(3).allMatch(count -> count > 2_700 && count < 3_300);
    }
}
