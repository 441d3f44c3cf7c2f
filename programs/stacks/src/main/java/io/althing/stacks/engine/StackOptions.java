package io.althing.stacks.engine;

import io.althing.stacks.graph.Parallelism;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// The location of a stack and the options for running it.
///
/// @param pluginDirs folders with providers, which are searched before the providers that `tofu
///     init` has installed
/// @param variables values of variables as text, as for Terraform's `-var`
/// @param environment the environment from which `TF_VAR_` variables are read
/// @param parallelism the limits on concurrent steps. A group is a provider type, such as `local`
/// @param providerTimeout how long one call to a provider may take
/// @param warnings receives the warnings of providers and of `check` blocks, possibly from several
///     threads
public record StackOptions(
        Path folder,
        List<Path> pluginDirs,
        Map<String, String> variables,
        List<Path> variableFiles,
        Map<String, String> environment,
        Parallelism parallelism,
        Duration providerTimeout,
        Consumer<String> warnings) {
    public static final Duration DEFAULT_PROVIDER_TIMEOUT = Duration.ofHours(1);

    public static StackOptions in(Path folder) {
        return new StackOptions(
                folder,
                List.of(),
                Map.of(),
                List.of(),
                System.getenv(),
                Parallelism.DEFAULT,
                DEFAULT_PROVIDER_TIMEOUT,
                _ -> {});
    }

    public StackOptions withPluginDirs(List<Path> dirs) {
        return new StackOptions(
                folder, dirs, variables, variableFiles, environment, parallelism, providerTimeout, warnings);
    }

    public StackOptions withVariables(Map<String, String> given, List<Path> files) {
        return new StackOptions(folder, pluginDirs, given, files, environment, parallelism, providerTimeout, warnings);
    }

    /// Omits the variables and the environment, because they may be sensitive.
    @Override
    public String toString() {
        return "options for " + folder;
    }
}
