package io.althing.cli.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Finds the cluster that is running on this machine, from any working directory. There is at most
/// one, because the ports are fixed.
///
/// A file in the user's home directory records the folder of the last cluster that was started. The
/// record is used only while a member in that folder is running.
public final class RunningCluster {
    private RunningCluster() {}

    /// Returns the endpoints of all members, with the running members first. The list is empty if
    /// no member is running.
    public static List<String> endpoints(Map<String, String> environment) {
        List<String> running = new ArrayList<>();
        List<String> stopped = new ArrayList<>();
        for (LocalMember member :
                find(environment).map(ClusterFolder::firstCluster).orElse(List.of())) {
            (member.isRunning() ? running : stopped).add(member.endpoint());
        }
        running.addAll(stopped);
        return running;
    }

    static Optional<ClusterFolder> find(Map<String, String> environment) {
        ClusterFolder usual = ClusterFolder.usual();
        return isRunning(usual) ? Optional.of(usual) : recorded(environment).filter(RunningCluster::isRunning);
    }

    static void record(ClusterFolder folder, Map<String, String> environment) {
        try {
            Optional<Path> state = stateFolder(environment);
            if (state.isPresent()) {
                Files.writeString(file(Files.createDirectories(state.get())), folder.toString());
            }
        } catch (IOException _) {
            // Ignore the failure. Without this record, other commands find the cluster only if it is in the default
            // folder.
        }
    }

    private static boolean isRunning(ClusterFolder folder) {
        return folder.members().stream().anyMatch(LocalMember::isRunning);
    }

    private static Optional<ClusterFolder> recorded(Map<String, String> environment) {
        try {
            Optional<Path> state = stateFolder(environment);
            return state.isEmpty()
                    ? Optional.empty()
                    : Optional.of(ClusterFolder.at(Files.readString(file(state.get()))));
        } catch (IOException | InvalidPathException _) {
            return Optional.empty();
        }
    }

    private static Optional<Path> stateFolder(Map<String, String> environment) {
        String state = environment.getOrDefault("XDG_STATE_HOME", "");
        String home = environment.getOrDefault("HOME", "");
        if (!state.isEmpty()) {
            return Optional.of(Path.of(state, "althing"));
        }
        return home.isEmpty() ? Optional.empty() : Optional.of(Path.of(home, ".local", "state", "althing"));
    }

    private static Path file(Path stateFolder) {
        return stateFolder.resolve("last-up");
    }
}
