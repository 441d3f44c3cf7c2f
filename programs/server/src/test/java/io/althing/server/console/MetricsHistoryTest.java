package io.althing.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.metrics.MetricsSource;
import io.althing.server.telemetry.MetricsPage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MetricsHistoryTest {
    private static final String TOPICS = "althing_topic_messages_total";

    private final Map<String, Long> messages = new TreeMap<>();
    private long nanos;
    private int otherScrapes;

    private final MetricsSource topics = out -> {
        out.counter(TOPICS, "Messages.");
        messages.forEach((topic, count) -> out.sample(count, "topic", topic));
    };
    private final MetricsSource other =
            out -> out.gauge("not_drawn", "Scrapes.").sample(++otherScrapes);
    private final MetricsHistory history = new MetricsHistory(new MetricsPage(List.of(topics, other)), () -> nanos);

    private void sample(Map<String, Long> counts) {
        messages.clear();
        messages.putAll(counts);
        history.sample();
        nanos += MetricsHistory.PERIOD.toNanos();
    }

    @Test
    void keepsTheValuesOfTheSeriesThatStillExist() {
        sample(Map.of("old", 1L, "orders", 5L));
        sample(Map.of("new one", 2L, "orders", 8L));

        assertThat(history.text().lines())
                .containsExactly(
                        "# ages 20000,10000", TOPICS + "{topic=\"new one\"} 2", TOPICS + "{topic=\"orders\"} 5,8");
    }

    @Test
    void forgetsOldSamplesAndReadsOnlyTheSourcesThatAreDrawn() {
        for (long i = 1; i <= 100; i++) {
            sample(Map.of("orders", i));
        }

        assertThat(history.text())
                .startsWith("# ages 600000,")
                .contains("} 41,42,")
                .endsWith(",100\n");
        assertThat(otherScrapes).isOne();
    }

    @Test
    void aTeamGetsTheHistoryOfTheSeriesOnItsOwnMetricsPage() {
        sample(Map.of("bank", 1L, "shop", 5L));
        sample(Map.of("bank", 2L, "shop", 8L));

        assertThat(MetricsHistory.visiblePart(history.text(), _ -> TOPICS + "{topic=\"shop\"} 9\n")
                        .lines())
                .containsExactly("# ages 20000,10000", TOPICS + "{topic=\"shop\"} 5,8");
    }
}
