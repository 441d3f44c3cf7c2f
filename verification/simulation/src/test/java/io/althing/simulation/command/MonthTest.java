package io.althing.simulation.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.redis.simulation.RedisSimulation;
import io.althing.simulation.Month;
import io.althing.simulation.workload.Visitor;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A slice of `./althing sim month`, with one burst of clients a day.
class MonthTest {
    @Test
    @Tag("thorough")
    void allTablesAreFlatAfterTheLongestRetention() {
        SilentLogs.disable();
        Month.Result result = new Month(new Month.Plan(1, 20, 1, "")).run(_ -> {});
        assertThat(result.problems()).isEmpty();
        assertThat(result.faults()).isGreaterThan(10);
    }

    @Test
    @Tag("extended")
    void aMissingRemovalIsFound() {
        SilentLogs.disable();
        // The method reference leaves out the filling of limited tables, which this test does not need.
        List<Visitor> redis = List.of(new RedisSimulation().visitor()::visit);
        assertThat(new Month(new Month.Plan(1, 8, 1, "redis"), redis)
                        .run(_ -> {})
                        .problems())
                .anyMatch(problem -> problem.startsWith("the number of rows in the table \"keys\" of redis grows"));
    }
}
