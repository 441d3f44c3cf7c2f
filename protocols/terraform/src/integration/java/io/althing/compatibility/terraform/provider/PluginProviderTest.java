package io.althing.compatibility.terraform.provider;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.althing.compatibility.terraform.TerraformProgram;
import io.althing.format.hcl.value.HclJson;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.stacks.provider.BlockSchema;
import io.althing.stacks.provider.PluginProvider;
import io.althing.stacks.provider.Provider;
import io.althing.stacks.provider.ProviderException;
import io.althing.stacks.provider.ProviderFinder;
import io.althing.stacks.provider.VersionConstraint;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Althing's client with the real providers, and with programs that fail.
@Tag("extended")
class PluginProviderTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @TempDir
    Path folder;

    private Path program(String name) {
        return new ProviderFinder(List.of(TerraformProgram.plugins()), folder)
                .find("hashicorp/" + name, "")
                .program();
    }

    private PluginProvider start(Path program, Duration startLimit, Duration applyLimit) {
        return PluginProvider.start(
                program, folder, new PluginProvider.Timeouts(startLimit, LIMIT, applyLimit), _ -> {});
    }

    @Test
    void resourceIsCreatedReadAndReplaced() throws IOException {
        long pid;
        try (PluginProvider local = start(program("local"), LIMIT, LIMIT)) {
            pid = local.pid();
            local.configure(Value.object(Map.of()));
            BlockSchema schema = local.schema().resource("local_file");
            Provider.Stored created = Configured.create(
                            local, "local_file", Configured.of(schema, "filename = \"a\", content = \"one\""))
                    .state();
            assertThat(folder.resolve("a")).hasContent("one");
            assertThat(local.upgradeState(
                            "local_file",
                            schema.version(),
                            HclJson.encode(created.value(), schema.type()).toString()))
                    .isEqualTo(created.value());

            Value unknown = Value.unknown(Type.STRING);
            Provider.Planned planned = local.plan(
                    "local_file",
                    created,
                    created.value().with("content", unknown),
                    Configured.of(schema, "filename = \"a\"").with("content", unknown));
            assertThat(planned.requiresReplace()).contains(List.of(Value.of("content")));
            assertThat(planned.state().value().get("id")).isEqualTo(unknown);

            Files.writeString(folder.resolve("a"), "two");
            assertThat(local.read("local_file", created).value().isNull()).isTrue();
            assertThat(local.readDataSource(
                                    "local_file",
                                    Configured.of(local.schema().dataSource("local_file"), "filename = \"a\""))
                            .get("content"))
                    .isEqualTo(Value.of("two"));

            Value secret =
                    Configured.of(schema, "filename = \"a\", content = \"\", file_permission = sensitive(\"hunter2\")");
            assertThatThrownBy(() -> local.validateResource("local_file", secret))
                    .hasMessageContaining("(sensitive value)")
                    .hasMessageNotContaining("hunter2");
        }
        assertThat(ProcessHandle.of(pid)).isEmpty();
    }

    @Test
    void aProviderAcceptsTheRequestToStopAndADeadOneIsAWarning() {
        List<String> warnings = new ArrayList<>();
        try (var random =
                PluginProvider.start(program("random"), folder, PluginProvider.Timeouts.DEFAULT, warnings::add)) {
            random.stop();
            assertThat(warnings).isEmpty();

            ProcessHandle process = ProcessHandle.of(random.pid()).orElseThrow();
            process.destroyForcibly();
            process.onExit().join();
            random.stop();
            assertThat(warnings).singleElement().asString().contains("during StopProvider");
        }
    }

    @Test
    @Tag("thorough")
    void hangAndCrashAreNamed() throws Exception {
        try (PluginProvider random = start(program("random"), LIMIT, Duration.ofSeconds(8))) {
            random.configure(Value.object(Map.of()));
            Value pet = Configured.of(random.schema().resource("random_pet"), "");
            Provider.Stored planned = random.plan("random_pet", new Provider.Stored(Value.NULL), pet, pet)
                    .state();
            ChildProgram.signal(random.pid(), "STOP");
            assertThatThrownBy(() -> random.apply("random_pet", Value.NULL, planned, pet))
                    .hasMessageContaining("did not answer ApplyResourceChange within 8 s");
            assertThatThrownBy(() -> random.validateResource("random_pet", pet))
                    .hasMessageContaining("has stopped answering");
            ProcessHandle.of(random.pid()).orElseThrow().destroyForcibly();
            Polling.await(
                    "the report of the crash",
                    LIMIT,
                    () -> String.valueOf(catchThrowable(() -> random.validateResource("random_pet", pet)))
                            .contains("crashed with exit status 137"));
        }
    }

    @Test
    void programsThatAreNoProvidersAreRefused() throws IOException {
        Path failing = script("exit 3");
        assertThatThrownBy(() -> start(failing, LIMIT, LIMIT)).hasMessageContaining("exit status 3");
        Path old = script("echo '1|4|unix|/none|grpc|'");
        assertThatThrownBy(() -> start(old, LIMIT, LIMIT)).hasMessageContaining("protocol 5 or 6");
        Path silent = script("read line");
        assertThatThrownBy(() -> start(silent, Duration.ofMillis(50), LIMIT))
                .hasMessageContaining("did not start within");
    }

    private Path script(String command) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(Files.createTempFile(folder, "provider", ""), "#!/bin/sh\n" + command + "\n"),
                PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void providerEndsWhenItsHostIsKilled() throws IOException {
        Process host = ChildProgram.java(Host.class, program("null").toString())
                .shortLived()
                .separateErrors()
                .startPiped();
        try {
            String pid = host.inputReader()
                    .lines()
                    .filter(line -> line.matches("\\d+"))
                    .findFirst()
                    .orElseThrow();
            ProcessHandle provider = ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
            assertThat(provider.info().command()).isPresent();
            host.destroyForcibly();
            // A process that has ended has no command, even before its new parent collects it.
            Polling.await(
                    "the end of the provider",
                    LIMIT,
                    () -> provider.info().command().isEmpty());
        } finally {
            host.destroyForcibly();
        }
    }

    /// Starts a provider, prints its process id, and waits.
    static final class Host {
        private Host() {}

        public static void main(String[] arguments) throws IOException {
            System.out.println(
                    PluginProvider.start(Path.of(arguments[0]), Path.of(""), PluginProvider.Timeouts.DEFAULT, _ -> {})
                            .pid());
            System.in.readAllBytes();
        }
    }

    @Test
    void lockFileOfTofuInitSelectsAndVerifiesTheProvider() throws IOException {
        new TerraformProgram("tofu", folder)
                .write("main.tf", TerraformProgram.requiring("null"))
                .init();
        var finder = new ProviderFinder(List.of(), folder);
        assertThat(finder.find("registry.opentofu.org/hashicorp/null", "~> 3.0").program())
                .startsWithRaw(folder);
        assertThatThrownBy(() -> finder.find("hashicorp/null", "< 3")).hasMessageContaining("tofu init -upgrade");
        assertThatThrownBy(() -> finder.find("example/none", "")).hasMessageContaining("--plugin-dir");
        Path lock = folder.resolve(".terraform.lock.hcl");
        Files.writeString(lock, Files.readString(lock).replace("h1:", "h1:0"));
        assertThatThrownBy(() -> finder.find("hashicorp/null", "")).hasMessageContaining("match no checksum");
    }

    @Test
    void constraintsSelectVersions() {
        List<String> versions = List.of("2.9.0", "3.2.0", "3.2.5", "3.10.0", "4.0.0-rc1", "4.0.0");
        Map.of(
                        "~> 3.2",
                        "[3.2.0, 3.2.5, 3.10.0]",
                        "~> 3.2.0",
                        "[3.2.0, 3.2.5]",
                        ">= 3.3, != 3.10",
                        "[4.0.0]",
                        "4.0.0-rc1",
                        "[4.0.0-rc1]",
                        "<3",
                        "[2.9.0]")
                .forEach((text, allowed) -> assertThat(versions.stream()
                                .filter(new VersionConstraint(text)::allows)
                                .toList())
                        .hasToString(allowed));
        assertThatThrownBy(() -> new VersionConstraint("^3")).isInstanceOf(ProviderException.class);
    }
}
