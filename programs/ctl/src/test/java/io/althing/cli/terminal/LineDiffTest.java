package io.althing.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.kv.Bytes;
import org.junit.jupiter.api.Test;

class LineDiffTest {
    /// A new name has an empty value before it, to which an empty first version must not be compared.
    @Test
    void anEmptyValueIsNotCalledTheSame() {
        assertThat(LineDiff.between(Bytes.of(""), Bytes.of(""))).containsExactly("    (an empty value)");
        assertThat(LineDiff.between(Bytes.of("a"), Bytes.of("a"))).containsExactly("    (the same value)");
    }
}
