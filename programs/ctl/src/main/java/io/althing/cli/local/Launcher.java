package io.althing.cli.local;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;

/// The launcher: the shell script that has started this JVM. Members are started through it too,
/// because it knows their JVM options.
///
/// @param name the name by which the user has called the script, such as `./althing`
public record Launcher(Path script, String name) {
    /// Creates the launcher from the system properties that the script sets.
    public static Launcher ofProperties() {
        return new Launcher(
                Path.of(System.getProperty("althing.launcher", "althing")),
                System.getProperty("althing.launcher.name", "althing"));
    }

    /// Starts a process that prepares the ahead-of-time cache if the build has none yet. The process
    /// outlives this JVM, and ends at once if there is nothing to do.
    void prepareCacheInBackground() throws IOException {
        new ProcessBuilder(script.toString(), "cache")
                .redirectInput(new File("/dev/null"))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectErrorStream(true)
                .start();
    }

    /// Returns the end of the error message about a port in use. It says which cluster uses the
    /// port, and how to stop that cluster.
    String describeOwner(ClusterFolder folder) {
        if (folder.isOfDemo()) {
            return "the demo; press q in its terminal. If that is gone, '" + downCommand(folder) + "' stops it.";
        }
        return "the cluster in " + folder + "; '" + downCommand(folder) + "' stops it.";
    }

    /// Returns the command that stops the cluster in a folder.
    public String downCommand(ClusterFolder folder) {
        return name + " down" + (folder.equals(ClusterFolder.usual()) ? "" : " --data " + folder);
    }
}
