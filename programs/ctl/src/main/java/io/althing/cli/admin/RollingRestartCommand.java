package io.althing.cli.admin;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CtlCommand;
import io.althing.client.Althing;
import io.althing.client.coordination.Grant;
import io.althing.client.error.AlthingException;
import io.althing.client.error.QuotaExceededException;
import io.althing.client.restart.ObservedMember;
import io.althing.client.restart.RestartFailedException;
import io.althing.client.restart.RollingRestart;
import io.althing.client.standby.Standbys;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The command `rolling-restart`. It runs the operator's shell command for one member after the
/// other, in the order of [RollingRestart].
final class RollingRestartCommand extends CtlCommand {
    private static final String LOCK = "althing/rolling-restart";
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(name|host|id)}");

    /// The values that may be inserted into a shell command without quotes.
    private static final Pattern PLAIN = Pattern.compile("[\\w:][\\w.:-]*");

    /// Long enough for the session of a killed run to expire.
    private static final Duration LOCK_WAIT = Duration.ofSeconds(30);

    private final Argument<String> command = parameter(
            "COMMAND", "a shell command that restarts one member; {name}, {host} and {id} stand for the member");
    private final Argument<String> startedBefore = option(
            "--started-before",
            "TIME",
            "leave out the members that have started since this time, to continue an interrupted run");
    private final Argument<Integer> waitSeconds =
            option("--wait", "SECONDS", "time limit of each step; 600 by default", 600);
    private final Argument<Integer> pauseSeconds =
            option("--pause", "SECONDS", "additional time between two members", 0);
    private final Argument<Boolean> isDryRun = flag("--dry-run", "show the commands in their order, and run none");

    @Override
    public Integer call() throws InterruptedException {
        if (!PLACEHOLDER.matcher(command.get()).find()) {
            throw CommandFailure.misused("the command must name the member with {name}, {host} or {id}, as in"
                    + " 'ssh {host} sudo systemctl restart althing'");
        }
        if (waitSeconds.get() < 1 || pauseSeconds.get() < 0) {
            throw CommandFailure.misused("--wait must be at least 1, and --pause must not be negative");
        }
        Instant began = began();
        try (var restart = new RollingRestart(
                commonOptions.addresses(),
                commonOptions::connectForDiagnosis,
                Duration.ofSeconds(waitSeconds.get()),
                isDryRun.get() ? commonOptions::printNote : this::say)) {
            List<ObservedMember> plan = restart.plan(began);
            // Build all commands now, so that a name that cannot be inserted fails before the first restart.
            List<String> commands = plan.stream().map(this::commandFor).toList();
            if (isDryRun.get()) {
                commands.forEach(each -> commonOptions.print(each, "command", each));
            } else {
                run(restart);
            }
            return 0;
        } catch (RestartFailedException e) {
            throw CommandFailure.failed("nothing was restarted: " + e.getMessage());
        }
    }

    private Instant began() {
        try {
            return startedBefore.get().isEmpty()
                    ? Instant.now().truncatedTo(ChronoUnit.MILLIS)
                    : Instant.parse(startedBefore.get());
        } catch (DateTimeParseException _) {
            throw CommandFailure.misused(
                    "--started-before must be a time such as 2026-03-01T14:00:00Z, not " + startedBefore);
        }
    }

    private void run(RollingRestart restart) throws RestartFailedException, InterruptedException {
        try (Althing althing = commonOptions.connect(restart.endpoints(), options -> options)) {
            // Only root may move the leadership. This request fails for other users before anything is restarted.
            althing.maintenance().activity().await();
            Grant lock = lock(althing);
            // The run begins only now. Members that another run has restarted meanwhile have not had this command.
            Instant began = began();
            String again = "run the same command with --started-before " + began;
            List<String> names =
                    restart.plan(began).stream().map(ObservedMember::name).toList();
            say(
                    names.isEmpty()
                            ? "all members have started since " + began
                            : "restarting in this order: " + String.join(", ", names) + "; after an interruption, "
                                    + again);
            try {
                restart.run(member -> execute(member, lock), Duration.ofSeconds(pauseSeconds.get()));
            } catch (RestartFailedException | AlthingException e) {
                throw CommandFailure.failed(e.getMessage() + "; remove the cause, and " + again);
            }
            say("done: all members serve");
        }
    }

    /// Keeps other runs out, because two runs could stop two members at once. Closing the client
    /// releases the lock. Returns null if the cluster accepts no writes.
    private @Nullable Grant lock(Althing althing) throws RestartFailedException {
        if (althing.standbys().status().await().role() == Standbys.Role.PRIMARY) {
            try {
                var lock = althing.locks().lock(LOCK);
                Duration wait = Duration.ofSeconds(Math.min(LOCK_WAIT.toSeconds(), waitSeconds.get()));
                // The first attempt does not wait. A short wait can end before a slow cluster has granted a free lock.
                return lock.tryAcquire()
                        .await()
                        .or(() -> {
                            commonOptions.printNote("another rolling restart holds the lock " + LOCK
                                    + "; waiting up to " + wait.toSeconds() + " s, in case that run was killed");
                            return lock.tryAcquire(wait).await();
                        })
                        .orElseThrow(() -> new RestartFailedException("another rolling restart holds the lock " + LOCK
                                + "; wait until it has ended. `ctl lock show " + LOCK + "` names its client"));
            } catch (QuotaExceededException _) {
                // A restart may be the way to raise the quota.
            }
        }
        commonOptions.printNote("warning: this cluster accepts no new lock, so make sure yourself that no other"
                + " rolling restart is running");
        return null;
    }

    private void execute(ObservedMember member, @Nullable Grant lock)
            throws RestartFailedException, InterruptedException {
        if (lock != null && lock.loss().isPresent()) {
            throw new RestartFailedException(
                    "the lock " + LOCK + " is lost, so another rolling restart may be running");
        }
        String line = commandFor(member);
        say("running: " + line);
        Process process;
        try {
            // The command's output goes to standard error, so that it does not mix with JSON.
            process = new ProcessBuilder("sh", "-c", "exec >&2\n" + line)
                    .inheritIO()
                    .start();
        } catch (IOException e) {
            throw new RestartFailedException("cannot run sh: " + e.getMessage());
        }
        if (!process.waitFor(waitSeconds.get(), TimeUnit.SECONDS)) {
            throw new RestartFailedException("the command for " + member.name() + " has not ended after " + waitSeconds
                    + " s, and still runs as process " + process.pid());
        }
        if (process.exitValue() != 0) {
            throw new RestartFailedException(
                    "the command for " + member.name() + " has failed with exit code " + process.exitValue());
        }
    }

    private String commandFor(ObservedMember member) {
        return PLACEHOLDER.matcher(command.get()).replaceAll(found -> {
            String value = switch (found.group(1)) {
                case "name" -> member.name();
                case "id" -> Long.toHexString(member.member().id());
                default -> host(member);
            };
            if (!PLAIN.matcher(value).matches()) {
                throw CommandFailure.failed("the " + found.group(1) + " of member " + member.name() + " is '" + value
                        + "', which cannot be inserted into a shell command; use {id} instead");
            }
            return Matcher.quoteReplacement(value);
        });
    }

    /// Returns the host of the member's peer URL. Unlike an endpoint, it is never a load balancer.
    private static String host(ObservedMember member) {
        return member.member().peerUrls().stream()
                .findFirst()
                .map(url -> URI.create(url).getHost())
                .orElse("")
                .replaceAll("[\\[\\]]", "");
    }

    private void say(String line) {
        commonOptions.print(line, "message", line);
    }
}
