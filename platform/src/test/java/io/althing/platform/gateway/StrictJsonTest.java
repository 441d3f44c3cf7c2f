package io.althing.platform.gateway;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class StrictJsonTest {
    /// Protobuf would log a stack trace for each such key of a map.
    @Test
    void aNameWithALoneSurrogateIsRefused() {
        assertThatThrownBy(() -> StrictJson.parse("{\"labels\": {\"a\\ud800\": \"\"}}"))
                .hasMessageContaining("Broken surrogate pair");
    }
}
