package io.althing.chaos.lock;

import com.google.common.util.concurrent.Uninterruptibles;
import io.althing.testkit.process.ChildProgram;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.Consumer;

/// Starts and controls one [LockClient] process, and reads its reports.
final class LockClientProcess {
    private final Process process;
    private final Thread reader;
    private volatile boolean isResting;
    private volatile boolean isEndMeant;

    /// Starts the process.
    ///
    /// @param log the file for its standard error
    /// @param hears receives its reports, on a background thread
    LockClientProcess(LockClient.LaunchArguments launchArguments, Path log, Consumer<LockClientReport> hears)
            throws IOException {
        this.process = ChildProgram.smallJvm(LockClient.MAIN)
                .jvmOptions("-Xmx64m")
                .arguments(LockClient.COMMAND)
                .arguments(launchArguments.arguments())
                .errorsTo(log)
                .startPiped();
        this.reader =
                Thread.ofPlatform().daemon().name("reports-" + process.pid()).start(() -> read(hears));
    }

    private void read(Consumer<LockClientReport> hears) {
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                LockClientReport lockClientReport = LockClientReport.parse(line);
                isResting |= lockClientReport instanceof LockClientReport.Idle;
                hears.accept(lockClientReport);
            }
        } catch (IOException | IllegalArgumentException _) {
            // The process was killed, perhaps in the middle of a line.
        }
    }

    /// Returns whether the process has exited without being killed by [#kill].
    boolean hasFailed() {
        return !isEndMeant && !process.isAlive();
    }

    void pauseWork() {
        isResting = false;
        say("rest");
    }

    boolean isIdle() {
        return isResting;
    }

    void resumeWork() {
        isResting = false;
        say("go");
    }

    private void say(String line) {
        try {
            var out = process.outputWriter(StandardCharsets.UTF_8);
            out.write(line + "\n");
            out.flush();
        } catch (IOException e) {
            if (!hasFailed()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /// Pauses the process with SIGSTOP.
    void pause() throws IOException {
        ChildProgram.signal(process.pid(), "STOP");
    }

    /// Resumes the process with SIGCONT.
    void resume() throws IOException {
        ChildProgram.signal(process.pid(), "CONT");
    }

    /// Kills the process with SIGKILL, and waits until all its reports have been read.
    void kill() {
        isEndMeant = true;
        process.destroyForcibly();
        ChildProgram.awaitExit(process);
        Uninterruptibles.joinUninterruptibly(reader);
    }
}
