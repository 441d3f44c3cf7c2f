package io.althing.cli.stack;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.terminal.Json;
import io.althing.stacks.plugin.AlthingProvider;
import io.althing.stacks.plugin.PluginInstaller;
import io.althing.stacks.provider.ProviderFinder;
import java.io.IOException;
import java.nio.file.Path;

/// Installs Althing's provider for OpenTofu and Terraform. It needs no cluster.
final class InstallProviderCommand extends CtlCommand {
    private final Argument<Path> directory =
            option("--plugin-dir", "DIR", "the folder with providers; default ~/.terraform.d/plugins", Path.class);

    @Override
    public Integer call() {
        Path launcher = PluginInstaller.launcher(commonOptions.terminal().environment());
        try {
            Path program = PluginInstaller.install(
                    directory.isPresent() ? directory.get() : ProviderFinder.userDirectory(), launcher);
            commonOptions.print(
                    "installed " + program + " and its launcher " + launcher + "; its source is "
                            + AlthingProvider.SOURCE,
                    Json.of("source", AlthingProvider.SOURCE)
                            .with("program", program.toString())
                            .with("launcher", launcher.toString()));
            return 0;
        } catch (IOException e) {
            commonOptions.printNote("cannot install the provider: " + e);
            return CommandFailure.FAILED;
        }
    }
}
