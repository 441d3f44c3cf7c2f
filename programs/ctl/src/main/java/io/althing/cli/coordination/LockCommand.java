package io.althing.cli.coordination;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.command.LeaseId;
import io.althing.cli.command.Subcommand;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.coordination.DistributedLock;
import io.althing.client.coordination.Grant;
import io.althing.client.coordination.SessionOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;

/// The command `lock`. It holds a lock while another command runs, or until it is interrupted.
///
/// The lock is released after the other command has exited. If this process receives a signal to
/// stop, or loses the lock, it terminates the other command. Writes that the command makes after
/// the lock is lost are harmless only if their target checks the fencing token.
public final class LockCommand extends CtlCommand {
    private static final int FOREVER = -1;

    private final Argument<List<String>> words =
            parameters("NAME [-- COMMAND...]", "the lock, and the command to run while it is held");
    private final Argument<Integer> waitSeconds =
            option("--wait", "SECONDS", "longest wait for the lock; without limit by default", FOREVER);
    private final SessionTtlOption ttl = include(new SessionTtlOption());

    /// Returns the command `lock` with its subcommands `list`, `show` and `release`.
    public static CommandLine of() {
        return CommandGroup.below(
                new LockCommand(),
                Subcommand.of(
                        "list", LockListCommand::new, "Show the locks of all protocols that are held or waited for."),
                Subcommand.of(
                        "show",
                        LockShowCommand::new,
                        "Show the holders of a lock with their tokens and times, and the waiting clients."),
                Subcommand.of(
                        "release",
                        LockReleaseCommand::new,
                        "Release a lock of another client by force, and grant it to the next waiter."
                                + " The holder may continue to work, and then only a check of"
                                + " its fencing token stops its writes. The audit log records the release."));
    }

    @Override
    public Integer call() throws InterruptedException {
        if (words.get().isEmpty()) {
            throw CommandFailure.misused(
                    "the name of the lock is missing: `lock NAME -- COMMAND`, or `lock show NAME`");
        }
        if (waitSeconds.get() < FOREVER) {
            throw CommandFailure.misused("--wait must be 0 seconds or more");
        }
        SessionOptions session = ttl.session();
        String name = words.get().getFirst();
        List<String> command = words.get().subList(1, words.get().size());
        try (Althing althing = commonOptions.connect(
                        options -> options.session(session).lazily());
                GuardedProcess held = new GuardedProcess(commonOptions, althing, "the lock " + name);
                Grant grant = acquire(althing, name)) {
            return command.isEmpty() ? hold(held, grant) : held.run(grant, command, Map.of("ALTHING_LOCK", name));
        }
    }

    private Grant acquire(Althing althing, String name) {
        DistributedLock lock = althing.locks().lock(name);
        // Try without waiting first. That is faster, because a request that may wait for long must start gRPC's
        // full transport.
        Optional<Grant> taken = lock.tryAcquire().await();
        if (taken.isEmpty() && waitSeconds.get() == FOREVER) {
            return lock.acquire().await();
        }
        if (taken.isEmpty() && waitSeconds.get() > 0) {
            taken = lock.tryAcquire(Duration.ofSeconds(waitSeconds.get())).await();
        }
        return taken.orElseThrow(() ->
                CommandFailure.failed("the lock " + name + " is held by another client and was not released within "
                        + waitSeconds + " s; `althing ctl lock show` shows the holder"));
    }

    private int hold(GuardedProcess held, Grant grant) throws InterruptedException {
        String name = grant.names().getFirst();
        commonOptions.print(
                "holding " + name + ", token " + grant.token() + "; Ctrl-C releases it",
                Json.of("lock", name)
                        .with("token", grant.token())
                        .with("session", LeaseId.show(grant.session().id())));
        commonOptions.terminal().out().flush();
        throw held.awaitLoss(grant);
    }
}
