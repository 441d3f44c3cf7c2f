package io.althing.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ApiQueryTest {
    private static Duration waitTime(String text) {
        return ApiQuery.of(URI.create("/v1/catalog/nodes?wait=" + text)).waitTime();
    }

    @Test
    void aQueryWaitsAsLongAsAtAMember() {
        assertThat(waitTime("1m30s")).isEqualTo(Duration.ofSeconds(90));
        assertThat(waitTime("0.5s")).isEqualTo(Duration.ofMillis(500));
        assertThat(waitTime("1h")).isEqualTo(Duration.ofMinutes(10));
        assertThat(waitTime("0s")).isEqualTo(Duration.ofMinutes(5));
        assertThatThrownBy(() -> waitTime("soon")).hasMessage("Invalid wait time");
    }
}
