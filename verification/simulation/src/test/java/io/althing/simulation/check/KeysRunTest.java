package io.althing.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.feature.keys.simulation.AppendHistory;
import io.althing.feature.keys.simulation.KeysRun;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Transactions over keys, with killed clients, moves and collections.

@Tag("extended")
class KeysRunTest {
    /// Each of these seeds has another pair of keyspace and isolation level, or another schedule.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 6})
    void transactionsHaveNoAnomaly(long seed) {
        assertThat(KeysRun.run(seed).endings().get("committed")).isGreaterThan(100);
    }

    @Test
    @Tag("thorough")
    void aSeedAlwaysGivesTheSameRun() {
        assertThat(KeysRun.run(5)).isEqualTo(KeysRun.run(5));
    }

    @Test
    void writeSkewIsAnAnomalyOnlyForSerializableTransactions() {
        Map<String, List<Long>> empty = Map.of("x", List.of(), "y", List.of());
        var attempts = List.of(
                new AppendHistory.Attempt(1, AppendHistory.Ending.COMMITTED, empty, Set.of("x"), 1, 3),
                new AppendHistory.Attempt(2, AppendHistory.Ending.COMMITTED, empty, Set.of("y"), 2, 4));
        var lists = Map.of("x", List.of(1L), "y", List.of(2L));
        assertThat(AppendHistory.check(attempts, lists, false)).isPositive();
        assertThatThrownBy(() -> AppendHistory.check(attempts, lists, true)).hasMessageContaining("cycle");
    }

    @Test
    void aStaleReadIsAnAnomalyAtBothLevels() {
        var attempts = List.of(
                new AppendHistory.Attempt(1, AppendHistory.Ending.COMMITTED, Map.of(), Set.of("x"), 1, 2),
                new AppendHistory.Attempt(2, AppendHistory.Ending.COMMITTED, Map.of("x", List.of()), Set.of(), 3, 4));
        assertThatThrownBy(() -> AppendHistory.check(attempts, Map.of("x", List.of(1L)), false))
                .hasMessageContaining("cycle");
    }
}
