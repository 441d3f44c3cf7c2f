package io.althing.cli.local;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// The Kubernetes node that runs next to a cluster on this machine. Its process is the launcher
/// script, which restarts the agent if the agent is killed.
///
/// @param folder the folder of the cluster
record LocalNode(Path folder) {
    static final String NAME = "local";

    Path dataDirectory() {
        return folder.resolve("node");
    }

    /// Returns the folder into which the user puts archives of images.
    Path images() {
        return folder.resolve("images");
    }

    Path log() {
        return folder.resolve("node.log");
    }

    Path pidFile() {
        return folder.resolve("node.pid");
    }

    /// Starts the node and writes its pid file.
    ///
    /// @param addresses the addresses at which the members serve the Kubernetes API
    /// @param flags additional flags for the agent
    Process launch(Launcher launcher, List<String> addresses, List<String> flags) throws IOException {
        String servers = addresses.stream().map("http://"::concat).collect(Collectors.joining(","));
        List<String> command = new ArrayList<>(List.of(
                launcher.script().toString(),
                "node",
                "--data-dir",
                dataDirectory().toString(),
                "--name",
                NAME,
                "--enable-commands",
                "--server",
                servers));
        command.addAll(flags);
        if (flags.contains("--containers")) {
            command.addAll(
                    List.of("--image-dir", Files.createDirectories(images()).toString()));
        }
        Process process = new ProcessBuilder(command)
                .redirectInput(new File("/dev/null"))
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                .redirectErrorStream(true)
                .start();
        Files.writeString(pidFile(), process.pid() + "\n");
        return process;
    }

    Optional<ProcessHandle> process() {
        return LocalMember.recordedProcess(
                pidFile(), List.of("--data-dir", dataDirectory().toString()));
    }

    /// Returns the agent's log, starting at the given byte offset.
    String logFrom(long position) {
        try (var in = Files.newInputStream(log())) {
            in.skipNBytes(position);
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return e.toString();
        }
    }
}
