package io.althing.agent.node.runtime;

import io.althing.agent.node.runtime.RunningContainer.ExecResult;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/// Handles the processes of probes, hooks and `kubectl exec` in the same way for all runtimes.
public final class CommandProcesses {
    private static final int EXEC_OUTPUT_BYTES_MAX = 1024;
    private static final Duration OUTPUT_WAIT = Duration.ofMillis(200);

    private CommandProcesses() {}

    /// Runs a task on a new platform thread. Reading a pipe or searching processes would block the
    /// carrier of a virtual thread.
    public static Thread onThread(Runnable task) {
        return Thread.ofPlatform().name("container-process").daemon().start(task);
    }

    /// Waits for the result of a command, and kills its process after the timeout.
    public static ExecResult await(Process process, List<String> command, Duration timeout)
            throws IOException, InterruptedException {
        var output = new AtomicReference<>("");
        Thread reader = onThread(() -> {
            try (InputStream in = process.getInputStream()) {
                output.set(new String(in.readNBytes(EXEC_OUTPUT_BYTES_MAX), StandardCharsets.UTF_8));
                in.transferTo(OutputStream.nullOutputStream());
            } catch (IOException _) {
                // The command was killed.
            }
        });
        try {
            if (!process.waitFor(timeout)) {
                throw new IOException("command timed out: \"" + String.join(" ", command) + "\" timed out after "
                        + timeout.toSeconds() + "s");
            }
            reader.join(OUTPUT_WAIT);
            return new ExecResult(
                    process.exitValue(), String.valueOf(output.get()).strip());
        } finally {
            kill(process);
        }
    }

    /// Kills a process and its descendants.
    public static void kill(Process process) {
        if (process.isAlive()) {
            List<ProcessHandle> children = process.descendants().toList();
            process.toHandle().destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
        }
    }

    /// Wraps a command in `script` of util-linux, because the JVM cannot open a terminal.
    public static List<String> withTerminal(List<String> command) {
        String line = command.stream()
                .map(each -> "'" + each.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" ", "exec ", ""));
        return List.of("/usr/bin/env", "SHELL=/bin/sh", "TERM=xterm", "/usr/bin/script", "-qefc", line, "/dev/null");
    }
}
