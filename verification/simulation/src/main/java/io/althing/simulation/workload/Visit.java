package io.althing.simulation.workload;

import io.althing.node.Outcome;
import io.althing.platform.state.TypedStateMachine;
import io.althing.simulation.cluster.SimCluster;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.module.KeyspaceView;
import java.time.Duration;
import java.util.Comparator;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One short burst in which new clients use a feature, and then go away. Its methods block: they
/// run the simulated cluster until the request has a response, and retry it after a fault.
public final class Visit {
    /// The time to live of the clients' leases. It outlasts the faults during a visit.
    public static final Duration TTL = Duration.ofMinutes(5);

    private static final long SECOND = 1_000_000_000L;
    private static final int ATTEMPTS_MAX = 200;

    private final SimScheduler scheduler;
    private final SimCluster cluster;
    private final RandomGenerator random;
    private final int number;
    private int leases;
    private int requests;

    /// Whether a request may have been applied twice. Refusals are expected from then on.
    private boolean hasRepeated;

    /// @param number identifies the visit within its run; at least 1
    public Visit(SimScheduler scheduler, SimCluster cluster, int number) {
        this.scheduler = scheduler;
        this.cluster = cluster;
        this.random = scheduler.randomness().of("visit", number);
        this.number = number;
    }

    public int number() {
        return number;
    }

    /// Returns a name that no other visit uses. Its length is the same in all visits.
    public String name(String prefix) {
        return String.format(Locale.ROOT, "%s-%06d", prefix, number);
    }

    /// Returns the cluster's date.
    public long nowMillis() {
        return cluster.timeMillis();
    }

    public int requests() {
        return requests;
    }

    /// Grants a lease that is never renewed, so that it expires after the visit.
    public long lease() {
        long id = number * 1_000L + ++leases;
        write(new Command.GrantLease(id, TTL));
        return id;
    }

    /// Applies an operation, and returns the feature's response. Returns null if a repeated request
    /// has made the store refuse the operation.
    public <O> @Nullable ModuleResponse write(TypedStateMachine<O> machine, O operation) {
        return send(machine.command(operation), operation) instanceof CommandResult.ModuleResult result
                ? result.response()
                : null;
    }

    /// Reads a keyspace at the member that has applied the most entries.
    public <T> T read(int module, Function<KeyspaceView, T> query) {
        SimMember newest = cluster.up().stream()
                .max(Comparator.comparingLong(each -> each.member().status().appliedIndex()))
                .orElseThrow();
        return query.apply(newest.member().store().keys(module));
    }

    /// Moves the leadership to another member, and waits until that member leads.
    public void changeLeader() {
        SimMember old = cluster.leader().orElseThrow();
        SimMember next = cluster.member((int) old.id.value() % cluster.size() + 1);
        old.attempt(() -> old.member().control().transferLeadership(next.id));
        scheduler.run(9 * SECOND, () -> {}, () -> next.equals(cluster.leader().orElse(old)));
    }

    /// Applies a command, and returns its result.
    public CommandResult write(Command command) {
        return send(command, command);
    }

    /// Fails if the request is refused without a reason, because a refused request uses nothing.
    private CommandResult send(Command command, Object request) {
        requests++;
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            Outcome<CommandResult> outcome = attempt(command);
            if (outcome instanceof Outcome.Answered<CommandResult>(var result)) {
                boolean isRefused = result instanceof CommandResult.Failed
                        || result instanceof CommandResult.ModuleResult module
                                && module.response().isRefusal();
                if (isRefused && !hasRepeated) {
                    throw new AssertionError(request + " is refused: " + result);
                }
                return result;
            }
            hasRepeated |= !(outcome instanceof Outcome.Unavailable<CommandResult>(var _, var isDefinite, var _)
                    && isDefinite);
            scheduler.run(SECOND / 2, () -> {}, () -> false);
        }
        throw new AssertionError("the cluster does not answer " + request);
    }

    /// Sends a command to a random member. Returns null if there is no response.
    private @Nullable Outcome<CommandResult> attempt(Command command) {
        SimMember member = cluster.member(random.nextInt(cluster.size()) + 1);
        if (!member.isUp()) {
            return new Outcome.Unavailable<>(Outcome.Reason.STOPPED, true);
        }
        int incarnation = member.incarnation();
        var reply = new CompletableFuture<Outcome<CommandResult>>();
        member.attempt(() -> member.member().write(command, reply::complete));
        scheduler.run(
                9 * SECOND, () -> {}, () -> reply.isDone() || !member.isUp() || member.incarnation() != incarnation);
        return reply.isDone() ? reply.join() : null;
    }
}
