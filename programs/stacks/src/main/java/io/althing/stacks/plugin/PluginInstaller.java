package io.althing.stacks.plugin;

import static java.util.Objects.requireNonNull;

import io.althing.stacks.provider.ProviderFinder;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Installs Althing's provider where Terraform and OpenTofu find it.
public final class PluginInstaller {
    /// The version that lock files name. It follows the provider's schema, not Althing's releases.
    public static final String VERSION = "0.1.0";

    /// The script is the same on every machine, so that its checksum in a lock file holds for a
    /// whole team. What differs is in the launcher, outside the folder that the checksum covers.
    private static final String SCRIPT = """
            #!/bin/sh
            exec "${ALTHING_PROVIDER_LAUNCHER:-$HOME/.terraform.d/althing-provider}"
            """;

    private PluginInstaller() {}

    /// Returns where the provider looks for its launcher.
    public static Path launcher(Map<String, String> environment) {
        String named = environment.getOrDefault("ALTHING_PROVIDER_LAUNCHER", "");
        return named.isEmpty()
                ? Path.of(
                        environment.getOrDefault("HOME", System.getProperty("user.home")),
                        ".terraform.d",
                        "althing-provider")
                : Path.of(named);
    }

    /// Writes the provider into a plugin directory, and a launcher that starts this JVM with this
    /// class path. Returns the provider's program.
    public static Path install(Path pluginDirectory, Path launcher) throws IOException {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(entry -> Path.of(entry).toAbsolutePath().toString())
                .collect(Collectors.joining(File.pathSeparator));
        // Ctrl-C reaches the whole process group, but the host must finish its running calls.
        write(
                launcher,
                "#!/bin/sh\ntrap '' INT\nexec "
                        + quoted(Path.of(System.getProperty("java.home"), "bin", "java")
                                .toString())
                        + " -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -Xlog:disable -cp "
                        + quoted(classPath) + " " + PluginMain.class.getName() + "\n");
        return write(
                pluginDirectory.resolve(
                        AlthingProvider.SOURCE,
                        VERSION,
                        ProviderFinder.platform(),
                        "terraform-provider-althing_v" + VERSION),
                SCRIPT);
    }

    private static Path write(Path file, String script) throws IOException {
        Files.createDirectories(requireNonNull(file.toAbsolutePath().getParent()));
        return Files.setPosixFilePermissions(
                Files.writeString(file, script), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private static String quoted(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }
}
