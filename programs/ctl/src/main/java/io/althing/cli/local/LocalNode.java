package io.althing.cli.local;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// The node of Kubernetes that runs beside a cluster on this machine. Its process is the launcher,
/// which starts the agent again if that is killed.
///
/// @param folder of the cluster
record LocalNode(Path folder) {
    static final String NAME = "local";

    Path dataDirectory() {
        return folder.resolve("node");
    }

    Path log() {
        return folder.resolve("node.log");
    }

    Path pidFile() {
        return folder.resolve("node.pid");
    }

    /// @param addresses where members serve the Kubernetes API
    Process launch(Launcher launcher, List<String> addresses) throws IOException {
        String servers = addresses.stream().map("http://"::concat).collect(Collectors.joining(","));
        Process process = new ProcessBuilder(
                        launcher.script().toString(),
                        "node",
                        "--data-dir",
                        dataDirectory().toString(),
                        "--name",
                        NAME,
                        "--enable-commands",
                        "--server",
                        servers)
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

    /// Returns what the agent has logged from a position on.
    String logFrom(long position) {
        try (var in = Files.newInputStream(log())) {
            in.skipNBytes(position);
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return e.toString();
        }
    }
}
