package io.althing.simulation.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.simulation.patch.SharedPatchCompiler;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class SimulationCommandTest {
    private record Outcome(int code, String text) {}

    /// A run with few events.
    private static final String SHORT_SEED = "9";

    @BeforeAll
    static void disableLogs() {
        SilentLogs.disable();
    }

    private static Outcome run(String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        List<String> all = new ArrayList<>(List.of(arguments));
        int code = new SimulationCommand(
                        new PrintStream(out, true, StandardCharsets.UTF_8), sources -> SharedPatchCompiler.INSTANCE)
                .run(all);
        return new Outcome(code, out.toString(StandardCharsets.UTF_8));
    }

    @Test
    @Tag("thorough")
    void aRunPrintsItsTrace() {
        Outcome outcome = run("--seed", SHORT_SEED, "--trace");
        assertThat(outcome.code).isZero();
        assertThat(outcome.text).contains("LEADS term 2", "asks m", "nemesis").contains("passed: ");
        assertThat(outcome.text).as("messages are printed only with --messages").doesNotContain("is alive; committed");
    }

    @Test
    @Tag("thorough")
    void coloursAndMessagesAreOptional() {
        assertThat(run("--seed", SHORT_SEED, "--trace", "--messages", "--colour").text)
                .contains("\u001b[2m", "is alive; committed is", "asks for a vote in term 2");
    }

    @Test
    void manySeedsPrintASummary() {
        Outcome outcome = run("--seeds", "2", "--from", SHORT_SEED, "--threads", "1");
        assertThat(outcome.code).isZero();
        assertThat(outcome.text).contains("0 failed", "injected faults: ", "rare states reached: ");
    }

    @Test
    void aScriptFromAFileRuns(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("own.script");
        String script = io.althing.simulation.script.ScriptText.format(
                io.althing.simulation.script.SimulationScript.draw(Long.parseLong(SHORT_SEED)));
        Files.writeString(file, "# mine\n" + script + "at 2000000000 crash 1 0\n");
        assertThat(run("--script", file.toString()).code).isZero();
    }

    @Test
    @Tag("thorough")
    void aMutantRunsWithATrace() {
        Outcome outcome = run("--mutants", "vote-before-durable", "--threads", "1", "--sources", "../..");
        assertThat(outcome.code).isZero();
        assertThat(outcome.text).startsWith("vote-before-durable").contains("seed ");
    }

    @Test
    void aMutantRunsWithTheScriptThatNamesIt() {
        Outcome outcome = run("--mutants", "directories-forgotten", "--sources", "../..");
        assertThat(outcome.code).isZero();
        assertThat(outcome.text).contains("directories-forgotten.script: ");
    }

    @Test
    @Tag("thorough")
    void aMutantThatNamesATestRunsOnlyByItsWholeName() {
        Outcome left = run("--mutants", "consul-two", "--sources", "../..");
        assertThat(left.code).isZero();
        assertThat(left.text).startsWith("consul-two-holders").contains("not run: left to ModuleMutantsTest");
        assertThat(run("--mutants", "consul-two-holders", "--sources", "../..").text)
                .contains("seed ");
    }

    @Test
    void wrongArgumentsAreNamed(@TempDir Path directory) throws IOException {
        assertThat(run("--sedes", "3").text).contains("unknown flag: --sedes").contains("usage: ./althing sim");
        assertThat(run("--seeds", "many")).isEqualTo(run("--seeds", "many"));
        assertThat(run("--seeds", "many").text).contains("--seeds must be a number, not many");
        assertThat(run().text).contains("name what to run");
        assertThat(run("--seed", "1", "--repeat", "1").text).contains("needs at least as many --seeds");
        assertThat(run("--seed", "1", "--mutant", "none").text).contains("there is no mutant none");
        assertThat(run("--script", directory.resolve("none").toString()).code).isEqualTo(2);
        Path file = directory.resolve("bad.script");
        Files.writeString(file, "seed 1\nat noon crash\n");
        assertThat(run("--script", file.toString()).text).contains("at noon crash");
        assertThat(run("--sedes", "3").code).isEqualTo(2);
    }
}
