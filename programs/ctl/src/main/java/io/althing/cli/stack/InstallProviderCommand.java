package io.althing.cli.stack;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.HasArguments;
import io.althing.cli.terminal.Terminal;
import io.althing.stacks.plugin.AlthingProvider;
import io.althing.stacks.plugin.PluginInstaller;
import io.althing.stacks.provider.ProviderFinder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/// Installs Althing's provider for OpenTofu and Terraform. It needs no cluster.
final class InstallProviderCommand implements Callable<Integer>, HasArguments {
    private final CommonOptions commonOptions;
    private Path directory = ProviderFinder.userDirectory();

    InstallProviderCommand(Terminal terminal) {
        commonOptions = new CommonOptions(terminal);
    }

    @Override
    public void declare(Arguments arguments) {
        commonOptions.declare(arguments);
        arguments.name("install-provider", "Install Althing's provider for OpenTofu and Terraform.");
        arguments.option(
                "--plugin-dir",
                "DIR",
                "the folder with providers; default ~/.terraform.d/plugins",
                Path.class,
                value -> directory = value);
    }

    @Override
    public Integer call() {
        Path launcher = PluginInstaller.launcher(commonOptions.terminal().environment());
        try {
            Path program = PluginInstaller.install(directory, launcher);
            commonOptions.print(
                    "installed " + program + " and its launcher " + launcher + "; its source is "
                            + AlthingProvider.SOURCE,
                    "source",
                    AlthingProvider.SOURCE,
                    "program",
                    program.toString(),
                    "launcher",
                    launcher.toString());
            return 0;
        } catch (IOException e) {
            commonOptions.printNote("cannot install the provider: " + e);
            return CommandFailure.FAILED;
        }
    }
}
