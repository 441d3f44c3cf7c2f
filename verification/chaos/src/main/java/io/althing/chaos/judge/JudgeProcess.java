package io.althing.chaos.judge;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// The running Go program with the clients and the checker. Its file `main.go` describes the
/// commands.
public final class JudgeProcess implements AutoCloseable {
    private static final Path CHECKOUT =
            Path.of(System.getProperty("althing.sources", ".")).toAbsolutePath();
    private static final Path PROGRAM = CHECKOUT.resolve("target/judges/chaos-judge");
    private static final Duration BUILD_LIMIT = Duration.ofMinutes(30);
    private static final Duration REPLY_LIMIT = Duration.ofMinutes(10);

    private final Process process;
    private final Path log;

    /// Starts the program.
    ///
    /// @param root the folder for its log and for the evidence of a failed round
    JudgeProcess(String protocol, List<String> addresses, Path root) throws IOException {
        this.log = root.resolve("judge.log");
        this.process = ChildProgram.of(PROGRAM, protocol)
                .arguments(addresses)
                .in(root)
                .errorsTo(log)
                .startPiped();
    }

    /// Builds the program unless it is current.
    public static void build() throws IOException {
        Path go = ForeignPrograms.lookUp("go")
                .orElseThrow(() -> new IOException("this load needs Go: install it, and put it on the PATH"));
        ChildProgram.of(go, "build", "-buildvcs=false", "-o", PROGRAM.toString(), ".")
                .in(CHECKOUT.resolve("verification/chaos/src/main/go"))
                .limit(BUILD_LIMIT)
                .run()
                .orThrow();
    }

    /// Sends a command, and returns the text after `ok` in its reply.
    ///
    /// @throws AssertionError if the judge reports a failure
    String call(String command) throws IOException {
        if (!process.isAlive()) {
            throw new IOException("the judge has ended; see " + log);
        }
        process.outputWriter().append(command).append('\n').flush();
        FutureTask<String> line = new FutureTask<>(process.inputReader()::readLine);
        Thread.ofPlatform().daemon().name("judgeReply").start(line);
        String reply;
        try {
            reply = line.get(REPLY_LIMIT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new IOException("the judge does not reply to \"" + command + "\"; see " + log, e);
        }
        if (reply == null) {
            throw new IOException("the judge has ended; see " + log);
        }
        if (!reply.startsWith("ok ")) {
            throw new AssertionError(reply.replaceFirst("^failed ", "") + "; see " + log);
        }
        return reply.substring("ok ".length());
    }

    @Override
    public void close() {
        ChildProgram.kill(process);
    }
}
