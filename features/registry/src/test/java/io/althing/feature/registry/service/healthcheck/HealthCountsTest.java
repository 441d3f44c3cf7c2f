package io.althing.feature.registry.service.healthcheck;

import static io.althing.feature.registry.state.model.Health.CRITICAL;
import static io.althing.feature.registry.state.model.Health.PASSING;
import static io.althing.feature.registry.state.model.Health.WARNING;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.feature.registry.state.model.Health;
import java.time.Duration;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class HealthCountsTest {
    private final HealthCounts counts = new HealthCounts();
    private Health health = CRITICAL;

    private Health count(Health result) {
        var definition = new CheckDefinition(
                CheckKind.TCP,
                "",
                Collections.emptySortedMap(),
                Duration.ZERO,
                Duration.ZERO,
                2,
                2,
                3,
                Duration.ZERO,
                "");
        health = counts.count(result, health, definition);
        return health;
    }

    @Test
    void healthChangesAfterEnoughResultsInARow() {
        assertThat(count(PASSING)).isEqualTo(CRITICAL);
        assertThat(count(PASSING)).isEqualTo(PASSING);
        assertThat(count(CRITICAL)).isEqualTo(PASSING);
        assertThat(count(CRITICAL)).isEqualTo(WARNING);
        assertThat(count(CRITICAL)).isEqualTo(CRITICAL);
        assertThat(count(CRITICAL)).isEqualTo(CRITICAL);
        assertThat(count(WARNING)).isEqualTo(CRITICAL);
        assertThat(count(CRITICAL)).isEqualTo(CRITICAL);
        assertThat(count(PASSING)).isEqualTo(CRITICAL);
        assertThat(count(WARNING)).isEqualTo(WARNING);
    }
}
