package io.althing.agent.drift;

import io.althing.client.Althing;
import io.althing.client.error.AlthingException;
import io.althing.client.error.NotFoundException;
import io.althing.client.stack.RemoteStack;
import io.althing.client.stack.StackPlan;
import io.althing.client.stack.StackSummary;
import io.althing.platform.settings.ListenUrl;
import io.althing.stacks.StackException;
import io.althing.stacks.cluster.ClusterBackend;
import io.althing.stacks.engine.Stack;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A running `althing agent --stack`, which checks one stack for drift periodically. Each check
/// reads the folder again and starts its own providers, so a failed check leaves nothing behind for
/// the next one.
public final class DriftAgent implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(DriftAgent.class.getName());
    private static final Duration APPROVAL_PERIOD = Duration.ofSeconds(1);
    private static final Duration STOP_WAIT = Duration.ofSeconds(60);
    private static final int DOUBLINGS_MAX = 5;

    private final DriftOptions options;
    private final Althing client;
    private final RemoteStack remote;
    private final String host = ListenUrl.localHostName();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Thread thread = Thread.ofPlatform().name("drift").daemon(true).unstarted(this::run);
    private volatile @Nullable Stack open;

    private DriftAgent(DriftOptions options) {
        this.options = options;
        this.client =
                Althing.connect(options.servers().stream().map(URI::toString).toList(), options.connection());
        this.remote = client.stack(options.name());
    }

    /// Starts the agent on a background thread.
    ///
    /// @throws IOException if the folder of the stack does not exist
    public static DriftAgent start(DriftOptions options) throws IOException {
        if (!Files.isDirectory(options.stack().folder())) {
            throw new IOException("--stack needs a folder with .tf files, and there is none at "
                    + options.stack().folder());
        }
        var agent = new DriftAgent(options);
        LOG.log(
                System.Logger.Level.INFO,
                "event=drift_agent_started stack={0} folder={1} policy={2}",
                options.name(),
                options.stack().folder(),
                options.policy());
        agent.thread.start();
        return agent;
    }

    private void run() {
        int failures = 0;
        DriftCheck.Outcome outcome;
        do {
            outcome = checkOrReport();
            failures = outcome.isStuck() ? Math.min(failures + 1, DOUBLINGS_MAX) : 0;
        } while (pause(options.interval().multipliedBy(1L << failures), outcome.pendingPlan()));
    }

    private DriftCheck.Outcome checkOrReport() {
        boolean isPlanning = false;
        try {
            if (!isReady()) {
                return DriftCheck.Outcome.QUIET;
            }
            try (Stack stack =
                    Stack.openWith(options.stack(), new ClusterBackend(client, remote.name(), Duration.ZERO), client)) {
                open = stack;
                isPlanning = true;
                return stopped.getCount() == 0
                        ? DriftCheck.Outcome.QUIET
                        : new DriftCheck(stack, remote, options.policy(), host).run();
            }
        } catch (StackException | AlthingException e) {
            report(Objects.requireNonNullElse(e.getMessage(), "the check has failed"));
            // Delay the next check only if the plan or the apply has failed, so that the Terraform providers are
            // not called over and over in vain.
            return new DriftCheck.Outcome(0, isPlanning && e instanceof StackException);
        } catch (RuntimeException e) {
            // Leave out the message of an unexpected exception, because it may contain a value from the state.
            report("internal error in the agent, please report it: "
                    + e.getClass().getName() + " at " + e.getStackTrace()[0]);
            return new DriftCheck.Outcome(0, true);
        } finally {
            open = null;
        }
    }

    /// Returns whether the stack can be checked now, which is false while another client holds its
    /// lock. Throws if the stack has no state or an interrupted apply.
    private boolean isReady() {
        StackSummary stack;
        try {
            stack = remote.describe().summary();
        } catch (NotFoundException _) {
            stack = null;
        }
        if (stack != null && stack.lock().isPresent()) {
            return false;
        }
        if (stack != null && stack.isInterrupted()) {
            throw new StackException("an apply was interrupted: run `althing ctl stack recover` in its folder");
        }
        // Refuse a stack without a state. Its name may be mistyped, and the agent would then create all resources a
        // second time.
        if (stack == null || stack.state().isEmpty()) {
            throw new StackException("the stack " + options.name() + " has no state: apply it once, or correct --name");
        }
        return true;
    }

    private void report(String error) {
        LOG.log(
                System.Logger.Level.WARNING,
                "event=drift_check_failed stack={0} reason=\"{1}\"",
                options.name(),
                error);
        try {
            remote.reportFailedCheck(host, error);
        } catch (AlthingException e) {
            LOG.log(System.Logger.Level.WARNING, "event=drift_not_reported reason=\"{0}\"", e.getMessage());
        }
    }

    /// Waits until the next check is due. The wait ends early when the pending plan is no longer
    /// pending, for example after its approval. Returns false if the agent is stopping.
    private boolean pause(Duration time, long pendingPlan) {
        long endNanos = System.nanoTime() + time.toNanos();
        try {
            for (long rest = time.toNanos(); rest > 0; rest = endNanos - System.nanoTime()) {
                if (stopped.await(
                        pendingPlan == 0 ? rest : Math.min(rest, APPROVAL_PERIOD.toNanos()), TimeUnit.NANOSECONDS)) {
                    return false;
                }
                if (pendingPlan != 0 && isDecided(pendingPlan)) {
                    break;
                }
            }
            return true;
        } catch (InterruptedException _) {
            return false;
        }
    }

    private boolean isDecided(long plan) {
        try {
            return remote.describe().plans().stream()
                    .noneMatch(each -> each.number() == plan && each.status() == StackPlan.Status.PENDING);
        } catch (AlthingException _) {
            // Ignore the failure here, because the next drift check reports it.
            return false;
        }
    }

    /// Stops the agent. If an apply is running, waits up to a minute for its current steps to
    /// finish. The journal of the stack records the steps that have finished by then.
    @Override
    public void close() {
        stopped.countDown();
        Stack stack = open;
        if (stack != null) {
            stack.stop();
        }
        try {
            if (!thread.join(STOP_WAIT) && stack != null) {
                stack.close();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        client.close();
    }
}
