package io.althing.cli.coordination;

import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.terminal.ShutdownHooks;
import io.althing.client.Althing;
import io.althing.client.coordination.Grant;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Runs a child process, or simply waits, while a lock or leadership is held.
///
/// When this process receives a signal to stop, it first terminates the child and then releases the
/// lock or leadership, so that other clients do not have to wait for the session to expire.
final class GuardedProcess implements AutoCloseable {
    private static final long END_SECONDS = 10;

    private final CommonOptions commonOptions;
    private final String what;
    private final Thread hook;
    private volatile @Nullable Process process;

    /// Registers the shutdown hook that releases the resource.
    ///
    /// @param what a description of the held resource for messages, such as `the lock deploy`
    GuardedProcess(CommonOptions commonOptions, Althing althing, String what) {
        this.commonOptions = commonOptions;
        this.what = what;
        this.hook = Thread.ofPlatform().name("release").unstarted(() -> {
            Process running = process;
            if (running != null) {
                end(running);
            }
            althing.close();
        });
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /// Runs a command with the fencing token in `ALTHING_TOKEN`, and returns its exit code. If the
    /// grant is lost meanwhile, terminates the command and fails.
    ///
    /// @param variables additional environment variables for the command
    int run(Grant grant, List<String> command, Map<String, String> variables) throws InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().putAll(variables);
        builder.environment().put("ALTHING_TOKEN", Long.toString(grant.token()));
        Process started;
        try {
            started = builder.start();
        } catch (IOException e) {
            throw CommandFailure.failed("cannot run " + command.getFirst() + ": " + e.getMessage());
        }
        process = started;
        AtomicBoolean isLost = new AtomicBoolean();
        grant.whenLost(loss -> {
            isLost.set(true);
            commonOptions.printNote(what + " was lost: " + loss + "; ending the command");
            end(started);
        });
        try {
            int code = started.waitFor();
            if (isLost.get() || !grant.isSafe()) {
                throw lost(grant);
            }
            return code;
        } finally {
            end(started);
        }
    }

    /// Waits until the resource is lost, and returns the failure to report.
    CommandFailure awaitLoss(Grant grant) throws InterruptedException {
        CountDownLatch lost = new CountDownLatch(1);
        grant.onLoss(lost::countDown);
        lost.await();
        return lost(grant);
    }

    private CommandFailure lost(Grant grant) {
        String why = grant.loss().map(loss -> " (" + loss + ")").orElse("");
        return CommandFailure.failed(
                what + " was lost before it was released" + why + ": another client may have held it since");
    }

    /// Terminates the process, by force if it does not end in time.
    private static void end(Process process) {
        process.destroy();
        try {
            if (!process.waitFor(END_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        ShutdownHooks.cancel(hook);
    }
}
