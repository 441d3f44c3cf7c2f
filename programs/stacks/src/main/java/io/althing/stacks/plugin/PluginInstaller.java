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
    /// The provider's version, as it appears in lock files. It changes with the provider's schema,
    /// not with Althing's releases.
    public static final String VERSION = "0.1.0";

    /// The provider's executable, which only runs a launcher. It is identical on every machine, so
    /// its checksum in a lock file is valid for a whole team. Machine-specific paths are in the
    /// launcher, outside the folder that the checksum covers.
    private static final String SCRIPT = """
            #!/bin/sh
            exec "${ALTHING_PROVIDER_LAUNCHER:-$HOME/.terraform.d/althing-provider}"
            """;

    private PluginInstaller() {}

    /// Returns the path of the launcher script that the installed provider runs.
    public static Path launcher(Map<String, String> environment) {
        String named = environment.getOrDefault("ALTHING_PROVIDER_LAUNCHER", "");
        return named.isEmpty()
                ? Path.of(
                        environment.getOrDefault("HOME", System.getProperty("user.home")),
                        ".terraform.d",
                        "althing-provider")
                : Path.of(named);
    }

    /// Writes the provider's executable into a plugin directory, and writes a launcher that uses
    /// the current Java installation and class path. Returns the path of the executable.
    public static Path install(Path pluginDirectory, Path launcher) throws IOException {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(entry -> Path.of(entry).toAbsolutePath().toString())
                .collect(Collectors.joining(File.pathSeparator));
        // The launcher ignores SIGINT. Ctrl-C reaches the whole process group, but Terraform still needs the
        // provider to finish its running calls.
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
