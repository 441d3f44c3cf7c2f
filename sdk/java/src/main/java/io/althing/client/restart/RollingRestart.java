package io.althing.client.restart;

import io.althing.client.Althing;
import io.althing.client.error.AccessDeniedException;
import io.althing.client.error.AlthingException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/// Restarts the members of a cluster one after another, while the others serve.
///
/// - A member is restarted only while all other members are caught up, and none of them warms up.
/// - Learners and followers go first. The leader hands over to a warm member, and goes last.
///
/// The next step is always chosen from what the members report, so the leader may change at any
/// time. The caller must make sure that only one rolling restart runs at a time, for example with a
/// lock. With authentication, the hand-over needs the role `root`. Not thread-safe.
public final class RollingRestart implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(500);

    /// How often a member must fail to respond before the plan counts it as down.
    private static final int LOOKS = 3;

    /// Restarts one member, for example through systemd.
    public interface Supervisor {
        /// Stops the member with SIGTERM, and starts it again. May return before the member has
        /// started, or has even stopped.
        void restart(ObservedMember member) throws RestartFailedException, InterruptedException;
    }

    private final MemberObserver observer;
    private final Duration waitMax;
    private final Consumer<String> progress;
    private final Set<Long> pending = new HashSet<>();
    private String lastWait = "";

    /// Creates a rolling restart that has not contacted the cluster yet.
    ///
    /// @param endpoints the address of at least one voter. Members that are missing here must be
    ///     reachable at their advertised addresses
    /// @param connect creates a lazy client for one address. Its timeout should be a few seconds,
    ///     because each look at the cluster waits that long for a member that is down
    /// @param waitMax how long to wait for one step, such as the return of a member
    /// @param progress receives a line for each step
    public RollingRestart(
            List<String> endpoints, Function<String, Althing> connect, Duration waitMax, Consumer<String> progress) {
        this.observer = new MemberObserver(endpoints, connect);
        this.waitMax = waitMax;
        this.progress = progress;
    }

    /// Chooses the members that [#run] restarts, and changes nothing.
    ///
    /// @param startedBefore members that have started since this time are left out. To continue an
    ///     interrupted restart, pass the time at which it began
    /// @return the chosen members, in the expected order
    /// @throws RestartFailedException if a restart could cost the cluster its majority
    public List<ObservedMember> plan(Instant startedBefore) throws RestartFailedException {
        Instant now;
        List<ObservedMember> members;
        int looks = 0;
        do {
            // Take the time first, so that a slow response can only make a member seem older.
            now = Instant.now();
            members = observer.observe();
            if (looks == 0) {
                // Each further look can take the client's whole timeout.
                members.stream()
                        .filter(each -> each.readiness().isEmpty())
                        .forEach(each -> progress.accept(each.obstacle() + "; asking again"));
            }
        } while (++looks < LOOKS
                && members.stream().anyMatch(each -> each.readiness().isEmpty()));
        String refusal = RestartOrder.refusal(members);
        if (!refusal.isEmpty()) {
            throw new RestartFailedException(refusal);
        }
        pending.clear();
        for (ObservedMember each : members) {
            if (each.readiness().isEmpty() || now.minus(each.uptime()).isBefore(startedBefore)) {
                pending.add(each.member().id());
            }
        }
        return RestartOrder.of(members, pending);
    }

    /// Returns the addresses of all members.
    public List<String> endpoints() {
        return observer.observe().stream().map(ObservedMember::endpoint).toList();
    }

    /// Restarts the members of the last [#plan], and returns when all members serve again.
    ///
    /// @param pause an additional wait between two restarts, for clients that are slow to find a
    ///     restarted member
    /// @throws RestartFailedException if the supervisor fails, or a step takes too long
    public void run(Supervisor supervisor, Duration pause) throws RestartFailedException, InterruptedException {
        long stepNanos = System.nanoTime();
        boolean isPauseDue = false;
        while (true) {
            RestartOrder.Step step = RestartOrder.next(observer.observe(), pending);
            if (step instanceof RestartOrder.Done) {
                return;
            } else if (step instanceof RestartOrder.Wait wait) {
                await(wait.reason(), stepNanos);
            } else if (isPauseDue) {
                progress.accept("pausing for " + pause.toSeconds() + " s");
                TimeUnit.NANOSECONDS.sleep(pause.toNanos());
                isPauseDue = false;
                stepNanos = System.nanoTime();
            } else if (step instanceof RestartOrder.HandOver handOver) {
                await(handOver(handOver), stepNanos);
            } else if (step instanceof RestartOrder.Restart restart) {
                restart(restart.member(), supervisor);
                isPauseDue = !pause.isZero();
                stepNanos = System.nanoTime();
            }
        }
    }

    /// Requests the transfer, and returns what to wait for afterwards.
    private String handOver(RestartOrder.HandOver step) {
        String successor = step.successor().name();
        progress.accept("moving the leadership from " + step.leader().name() + " to " + successor);
        try {
            observer.clientOf(step.leader().endpoint())
                    .membership()
                    .moveLeader(step.successor().member().id())
                    .await();
            return "the clients are switching to the leader " + successor;
        } catch (AccessDeniedException e) {
            throw e;
        } catch (AlthingException e) {
            return successor + " has not taken over the leadership: " + e.getMessage();
        }
    }

    private void restart(ObservedMember member, Supervisor supervisor)
            throws RestartFailedException, InterruptedException {
        long id = member.member().id();
        progress.accept("restarting " + member.name());
        long beganNanos = System.nanoTime();
        supervisor.restart(member);
        long returnedNanos = System.nanoTime();
        while (true) {
            // Take the time before the request, so that the old process can never pass for the new one.
            Duration elapsed = Duration.ofNanos(System.nanoTime() - beganNanos);
            ObservedMember now = observer.observe().stream()
                    .filter(each -> each.member().id() == id || each.name().equals(member.name()))
                    .findFirst()
                    .orElse(null);
            if (now == null || now.readiness().isPresent() && now.uptime().compareTo(elapsed) < 0) {
                break;
            }
            await(now.readiness().isEmpty() ? now.obstacle() : now.name() + " has not restarted yet", returnedNanos);
        }
        pending.remove(id);
        progress.accept(member.name() + " has restarted");
    }

    private void await(String reason, long sinceNanos) throws RestartFailedException, InterruptedException {
        if (System.nanoTime() - sinceNanos > waitMax.toNanos()) {
            throw new RestartFailedException("stopped after waiting for " + waitMax.toSeconds() + " s: " + reason);
        }
        if (!reason.equals(lastWait)) {
            lastWait = reason;
            progress.accept("waiting: " + reason);
        }
        TimeUnit.NANOSECONDS.sleep(POLL.toNanos());
    }

    @Override
    public void close() {
        observer.close();
    }
}
