package io.althing.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class TestProgressTest {
    @Test
    void itCountsModulesAndTheTestsOfClassesButNotTheirSums() {
        var progress = new TestProgress();
        """
        [INFO] Building Althing 0.1.0-SNAPSHOT                                   [1/58]
        [INFO] Building althing-raft 0.1.0-SNAPSHOT                              [2/58]
        [INFO] Building jar: /checkout/core/raft/target/althing-raft-0.1.0-SNAPSHOT.jar
        [INFO] Tests run: 5, Failures: 0, Errors: 0, Skipped: 0, Time elapsed: 0.3 s -- in io.althing.OneTest
        [ERROR] Tests run: 7, Failures: 1, Errors: 2, Skipped: 0, Time elapsed: 1 s <<< FAILURE! -- in io.althing.ATest
        [ERROR] Tests run: 12, Failures: 1, Errors: 2, Skipped: 0
        """.lines().forEach(progress::read);

        assertThat(progress.line(Duration.ofSeconds(65)))
                .isEqualTo("==> 1:05, 2 of 58 modules started, 12 tests run, 3 failed");
    }
}
