package io.althing.server;

import io.althing.cli.local.Launcher;
import io.althing.cli.local.LauncherCommands;
import java.util.List;

/// The launcher's commands `up`, `down`, `stop` and `start`. They run from `ctl.jar`, which starts
/// faster than the server's program.
public final class LauncherMain {
    private LauncherMain() {}

    /// @param arguments the command, then its arguments
    public static void main(String[] arguments) {
        CtlMain.configureLibraries(false);
        var commands = new LauncherCommands(Launcher.ofProperties(), StandardStreams.terminal());
        CtlMain.end(commands.run(arguments[0], List.of(arguments).subList(1, arguments.length)));
    }
}
