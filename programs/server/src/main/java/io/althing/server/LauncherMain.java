package io.althing.server;

import io.althing.cli.local.Launcher;
import io.althing.cli.local.LauncherCommands;
import java.util.List;

/// The entry point of the launcher's commands `up`, `down`, `stop` and `start`. They run from
/// `ctl.jar`, which starts faster than the server program.
public final class LauncherMain {
    private LauncherMain() {}

    /// Runs one command and exits.
    ///
    /// @param arguments the name of the command, followed by its arguments
    public static void main(String[] arguments) {
        CtlMain.configureLibraries(false);
        var commands = new LauncherCommands(Launcher.ofProperties(), StandardStreams.terminal());
        CtlMain.end(commands.run(arguments[0], List.of(arguments).subList(1, arguments.length)));
    }
}
