package io.althing.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;

class MavenOutputTest {
    private final ByteArrayOutputStream terminal = new ByteArrayOutputStream();
    private final MavenOutput output = new MavenOutput(new PrintStream(terminal), false);

    @Test
    void theTerminalGetsOnlyOneLineForEachFailedTest() {
        """
        [INFO] Running io.althing.KvTest
        [ERROR] io.althing.KvTest.get -- Time elapsed: 0.1 s <<< FAILURE!
        org.opentest4j.AssertionFailedError
        """.lines().forEach(output::read);

        assertThat(terminal.toString().lines())
                .containsExactly("[ERROR] io.althing.KvTest.get -- Time elapsed: 0.1 s <<< FAILURE!");
    }

    @Test
    void theMessagesOfTheCompilerAreKeptWithAllTheirLines() {
        """
        [WARNING] Parameter 'x' is deprecated
        [WARNING] /checkout/Quorum.java:[3,5] [UnusedVariable] The field is never read.
          Did you mean to remove this line?
        [INFO] Building jar
        a line of another module
        [ERROR] io.althing.KvTest.get -- Time elapsed: 0.1 s <<< FAILURE!
        [ERROR] Failed to execute goal compile: warnings found
        [ERROR] -> [Help 1]
        [ERROR] Re-run Maven using the -X switch to enable full debug logging.
        """.lines().forEach(output::read);

        assertThat(output.errors().lines())
                .containsExactly(
                        "[WARNING] /checkout/Quorum.java:[3,5] [UnusedVariable] The field is never read.",
                        "  Did you mean to remove this line?",
                        "[ERROR] Failed to execute goal compile: warnings found");
    }
}
