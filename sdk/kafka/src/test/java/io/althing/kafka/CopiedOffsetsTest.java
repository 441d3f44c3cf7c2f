package io.althing.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class CopiedOffsetsTest {
    private final CopiedOffsets copied = CopiedOffsets.none("17").with(Map.of(0, 120L, 1, 98L));

    @Test
    void theTextKeepsTheIdOfTheTopic() {
        assertThat(copied.text()).isEqualTo("17/0:120,1:98");
        assertThat(CopiedOffsets.parse(copied.text(), "18")).isEqualTo(copied);
    }

    @Test
    void textsOfEarlierVersionsBelongToTheCurrentTopic() {
        assertThat(CopiedOffsets.parse("0:120,1:98", "17")).isEqualTo(copied);
        assertThat(CopiedOffsets.parse("120,98", "17")).isEqualTo(copied);
    }

    @Test
    void offsetsDoNotApplyToAnotherTopicWithTheSameName() {
        assertThat(copied.in("orders", "17")).isEqualTo(copied);
        assertThat(copied.in("orders", "18")).isEqualTo(CopiedOffsets.none("18"));
    }
}
