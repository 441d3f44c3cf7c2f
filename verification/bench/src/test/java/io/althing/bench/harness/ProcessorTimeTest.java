package io.althing.bench.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class ProcessorTimeTest {
    @Test
    void stolenTimeIsAShareOfAllTime() throws IOException {
        ProcessorTime before = ProcessorTime.of("cpu  100 0 50 800 10 0 5 35 0 0");
        ProcessorTime after = ProcessorTime.of("cpu  150 0 60 810 10 0 5 65 40 0");
        assertThat(after.stolenSince(before)).isEqualTo(0.3, within(1e-9));
        assertThat(before.stolenSince(before)).isZero();
    }

    @Test
    void anotherFormatIsRefused() {
        assertThatThrownBy(() -> ProcessorTime.of("cpu0 1 2 3"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("cpu0 1 2 3");
    }
}
