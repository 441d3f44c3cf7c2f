package io.althing.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class FileErrorsTest {
    @Test
    void aFullDiskGetsANextStepAndOtherFailuresKeepTheirMessage() {
        assertThat(FileErrors.explain(new IOException("No space left on device")))
                .contains("free some space");
        assertThat(FileErrors.explain(new IOException("Input/output error"))).isEqualTo("Input/output error");
    }
}
