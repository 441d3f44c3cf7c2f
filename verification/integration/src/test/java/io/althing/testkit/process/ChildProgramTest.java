package io.althing.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ChildProgramTest {
    private static ChildProgram shell(String script) {
        return ChildProgram.of("sh", "-c", script);
    }

    @Test
    void aResultHasTheExitCodeAndBothOutputs() throws IOException {
        ChildProgram.Result result = shell("cat; echo $WORD >&2; exit 3")
                .input("in")
                .environment("WORD", "error")
                .separateErrors()
                .run();

        assertThat(result.output()).isEqualTo("in");
        assertThat(result.errors()).isEqualTo("error\n");
        assertThatThrownBy(result::orThrow).hasMessageContaining("ended with 3: inerror");
    }

    @Test
    void aProgramThatExceedsItsLimitFails() {
        assertThatThrownBy(shell("sleep 600").limit(Duration.ZERO)::run).hasMessageContaining("did not end");
    }

    @Test
    void waitingForOutputFailsWhenTheProgramEnds() throws IOException {
        try (RunningProgram program = shell("echo no port").start()) {
            assertThatThrownBy(() -> program.awaitOutput("ready")).hasMessageContainingAll("did not print", "no port");
        }
    }

    @Test
    void closingKillsDescendants() throws IOException {
        ProcessHandle child;
        try (RunningProgram program =
                shell("sleep 600 & echo started; wait").start().awaitOutput("started")) {
            child = program.process().children().findFirst().orElseThrow();
        }
        // A process that has ended has no command, even before its new parent collects it.
        Polling.await("the child ends", () -> child.info().command().isEmpty());
    }
}
