package io.althing.spring.boot;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class BootVersionCheckTest {
    @Test
    void otherVersionsAreRefusedWithTheNextStep() {
        List.of("3.5.0", "4.0.7", "4.12.0-M1").forEach(BootVersionCheck::check);
        for (String version : List.of("2.7.18", "3.4.9", "5.0.0")) {
            assertThatThrownBy(() -> BootVersionCheck.check(version))
                    .hasMessageContaining("needs Spring Boot 3.5 or 4, but this application has " + version)
                    .hasMessageContaining("althing-client");
        }
    }
}
