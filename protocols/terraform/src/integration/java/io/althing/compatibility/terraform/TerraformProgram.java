package io.althing.compatibility.terraform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.RunningProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The real `tofu` or `terraform` in one folder. It skips the test if the program is not installed.
public final class TerraformProgram {
    private final Path program;
    private final Path folder;
    private Duration limit = Duration.ofSeconds(60);
    private final Map<String, String> environment = new HashMap<>(Map.of(
            "TF_IN_AUTOMATION",
            "1",
            "TF_INPUT",
            "0",
            "CHECKPOINT_DISABLE",
            "1",
            "TF_DISABLE_PLUGIN_TLS",
            "1",
            "TF_CLI_CONFIG_FILE",
            "/dev/null"));

    /// @param name `tofu` or `terraform`
    /// @param folder is created
    public TerraformProgram(String name, Path folder) throws IOException {
        this.program = ForeignPrograms.find(name);
        this.folder = Files.createDirectories(folder);
    }

    /// @param output standard output, and then standard error
    public record Outcome(int exitCode, String output) {}

    /// A command that runs.
    public record Started(RunningProgram program) {
        public Process process() {
            return program.process();
        }

        public Outcome await() throws IOException {
            ChildProgram.Result result = program.awaitResult();
            return new Outcome(result.exitCode(), result.output() + result.errors());
        }

        /// Kills the program and its providers without a warning.
        public void kill() {
            program.close();
        }
    }

    /// Returns the folder with the providers null, random, local and tls, for `-plugin-dir`.
    public static Path plugins() {
        try {
            Path plugins = ForeignPrograms.find("tofu").toRealPath().getParent().resolveSibling("plugins");
            assumeTrue(Files.isDirectory(plugins), "there are no providers in " + plugins + "; .ci/run installs them");
            return plugins;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the block that OpenTofu needs to find these providers in [#plugins].
    public static String requiring(String... providers) {
        var block = new StringBuilder("terraform {\n  required_providers {\n");
        for (String name : providers) {
            block.append("    %s = { source = \"registry.terraform.io/hashicorp/%s\" }\n".formatted(name, name));
        }
        return block + "  }\n}\n";
    }

    public Path folder() {
        return folder;
    }

    public TerraformProgram write(String file, String text) throws IOException {
        Files.writeString(folder.resolve(file), text);
        return this;
    }

    public TerraformProgram withVariable(String name, String value) {
        environment.put(name, value);
        return this;
    }

    /// Sets how long each command may take.
    public TerraformProgram withLimit(Duration time) {
        limit = time;
        return this;
    }

    /// Writes `backend.tf` for the `http` backend of a member.
    ///
    /// @param endpoint such as `http://127.0.0.1:2379`
    public TerraformProgram useBackend(String endpoint, String stack) throws IOException {
        String address = endpoint + "/terraform/state/" + stack;
        return write("backend.tf", """
                terraform {
                  backend "http" {
                    address        = "%s"
                    lock_address   = "%s"
                    unlock_address = "%s"
                  }
                }
                """.formatted(address, address, address));
    }

    /// Runs `init` with the providers of [#plugins], and without a network.
    public TerraformProgram init(String... flags) throws IOException {
        var arguments = new ArrayList<>(List.of("init", "-no-color", "-plugin-dir=" + plugins()));
        arguments.addAll(List.of(flags));
        succeed(arguments.toArray(String[]::new));
        return this;
    }

    public Started start(String... arguments) throws IOException {
        return new Started(ChildProgram.of(program, arguments)
                .in(folder)
                .limit(limit)
                .separateErrors()
                .environment(environment)
                .start());
    }

    public Outcome run(String... arguments) throws IOException {
        return start(arguments).await();
    }

    /// Returns the output of a command that must succeed.
    public String succeed(String... arguments) throws IOException {
        Outcome outcome = run(arguments);
        assertThat(outcome.exitCode())
                .as("%s: %s", List.of(arguments), outcome.output())
                .isZero();
        return outcome.output();
    }
}
