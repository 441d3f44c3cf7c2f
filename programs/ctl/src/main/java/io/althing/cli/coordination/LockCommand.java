package io.althing.cli.coordination;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.HasArguments;
import io.althing.cli.command.LeaseId;
import io.althing.cli.terminal.Terminal;
import io.althing.client.Althing;
import io.althing.client.coordination.DistributedLock;
import io.althing.client.coordination.Grant;
import io.althing.client.coordination.SessionOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;

/// The command `lock`. It holds a lock while another command runs, or until it is interrupted.
///
/// The lock is released after the other command has exited. If this process receives a signal to
/// stop, or loses the lock, it terminates the other command. Writes that the command makes after
/// the lock is lost are harmless only if their target checks the fencing token.
public final class LockCommand implements Callable<Integer>, HasArguments {
    private static final int FOREVER = -1;

    private final CommonOptions commonOptions;
    private List<String> words = List.of();
    private int waitSeconds = FOREVER;
    private final SessionTtlOption ttl = new SessionTtlOption();

    private LockCommand(Terminal terminal) {
        this.commonOptions = new CommonOptions(terminal);
    }

    @Override
    public void declare(Arguments arguments) {
        commonOptions.declare(arguments);
        arguments.parameters(
                "NAME [-- COMMAND...]", "the lock, and the command to run while it is held", value -> words = value);
        arguments.option(
                "--wait",
                "SECONDS",
                "longest wait for the lock; without limit by default",
                int.class,
                value -> waitSeconds = value);
        ttl.declare(arguments);
    }

    /// Returns the command `lock` with its subcommands `list`, `show` and `release`.
    public static CommandLine of(Terminal terminal) {
        return Arguments.commandLine(new LockCommand(terminal))
                .addSubcommand(Arguments.commandLine(new LockListCommand(terminal)))
                .addSubcommand(Arguments.commandLine(new LockShowCommand(terminal)))
                .addSubcommand(Arguments.commandLine(new LockReleaseCommand(terminal)));
    }

    @Override
    public Integer call() throws InterruptedException {
        if (words.isEmpty()) {
            throw CommandFailure.misused(
                    "the name of the lock is missing: `lock NAME -- COMMAND`, or `lock show NAME`");
        }
        if (waitSeconds < FOREVER) {
            throw CommandFailure.misused("--wait must be 0 seconds or more");
        }
        SessionOptions session = ttl.session();
        String name = words.getFirst();
        List<String> command = words.subList(1, words.size());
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
        if (taken.isEmpty() && waitSeconds == FOREVER) {
            return lock.acquire().await();
        }
        if (taken.isEmpty() && waitSeconds > 0) {
            taken = lock.tryAcquire(Duration.ofSeconds(waitSeconds)).await();
        }
        return taken.orElseThrow(() ->
                CommandFailure.failed("the lock " + name + " is held by another client and was not released within "
                        + waitSeconds + " s; `althing ctl lock show` shows the holder"));
    }

    private int hold(GuardedProcess held, Grant grant) throws InterruptedException {
        String name = grant.names().getFirst();
        commonOptions.print(
                "holding " + name + ", token " + grant.token() + "; Ctrl-C releases it",
                "lock",
                name,
                "token",
                grant.token(),
                "session",
                LeaseId.show(grant.session().id()));
        commonOptions.terminal().out().flush();
        throw held.awaitLoss(grant);
    }
}
