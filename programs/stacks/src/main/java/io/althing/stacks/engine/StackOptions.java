package io.althing.stacks.engine;

import io.althing.stacks.graph.Parallelism;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Where a stack is, and how it is run.
///
/// @param pluginDirs folders with providers; searched before those that `tofu init` has installed
/// @param variables as texts, like those of Terraform's `-var`
/// @param environment for `TF_VAR_` variables
/// @param parallelism its groups are the types of providers, such as `local`
/// @param providerTimeout how long one call of a provider may take
/// @param warnings gets the warnings of providers, from several threads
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

    /// Variables and the environment may be sensitive.
    @Override
    public String toString() {
        return "options for " + folder;
    }
}
