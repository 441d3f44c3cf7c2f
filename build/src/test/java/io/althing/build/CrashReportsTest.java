package io.althing.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CrashReportsTest {
    private static final String REPORT = """
        # A fatal error has been detected by the Java Runtime Environment:

        Native frames: (J=compiled Java code)
        C  [library.so+0x48]
        J  Batch.put()V

        Registers:
        """;

    @TempDir
    Path root;

    @Test
    void framesOfCrashesInThisRunAreShown() throws IOException {
        Path checkout = Checkout.in(root);
        Files.writeString(checkout.resolve("server/hs_err_pid1.log"), REPORT);
        FileTime now = FileTime.from(Instant.now());
        FileTime before = FileTime.from(now.toInstant().minus(Duration.ofMinutes(1)));
        FileTime after = FileTime.from(now.toInstant().plus(Duration.ofMinutes(1)));

        assertThat(CrashReports.since(before, checkout).lines())
                .containsExactly(
                        "A JVM crashed: see server/hs_err_pid1.log",
                        "  Native frames: (J=compiled Java code)",
                        "  C  [library.so+0x48]",
                        "  J  Batch.put()V");
        assertThat(CrashReports.since(after, checkout)).isEmpty();
    }
}
