package io.althing.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Outcome;
import io.althing.node.environment.PeerMessage;
import io.althing.node.request.CommandBatch;
import io.althing.raft.RaftMessage;
import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.raft.membership.MemberId;
import io.althing.simulation.check.TeamModel.Verdict;
import io.althing.simulation.cluster.CrashPolicy;
import io.althing.simulation.cluster.FaultInjector;
import io.althing.simulation.cluster.SimCluster;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimNetwork;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.run.TraceListener;
import io.althing.simulation.script.LinkConditions;
import io.althing.simulation.script.Randomness;
import io.althing.simulation.script.ScheduledFault;
import io.althing.simulation.script.ScriptText;
import io.althing.simulation.script.SimFaultKind;
import io.althing.simulation.script.SimulationScript;
import io.althing.simulation.workload.RecordedCall;
import io.althing.simulation.workload.RequestRecorder;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.cluster.AuditAction;
import io.althing.store.cluster.RequestOrigin;
import io.althing.store.command.Command;
import io.althing.store.command.CommandCodec;
import io.althing.store.command.CommandResult;
import io.althing.store.command.RangeQuery;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// One simulated run of two teams on a cluster with faults. Afterwards, a [TeamModel] replays the
/// committed log. Each response, and each state that any member has had, must agree with the model.
final class TeamSimulation implements SimNetwork.Observer {
    private static final long MILLI = 1_000_000;
    private static final long RECOVERY_NANOS = 120_000 * MILLI;

    private record Position(long term, long index) {}

    private record SentEntry(LogEntry entry, Position previous) {}

    /// A response without a log entry, to a read or to a write that the member has refused itself. It
    /// must fit the state at one of the indexes from `first` to `last`.
    private record Observation(String text, long first, long last, Predicate<TeamModel> fits) {}

    private final SimulationScript script;
    private final SimScheduler scheduler;
    private final SimCluster cluster;
    private final RequestRecorder recorder;
    private final RandomGenerator random;
    private final TeamCommandGenerator generator;
    private final Deque<Command> ofRoot = new ArrayDeque<>();
    private final Map<Position, SentEntry> sent = new HashMap<>();
    private final Map<MemberId, Long> observedIndexes = new HashMap<>();
    private final Map<Long, Set<String>> states = new HashMap<>();
    private final List<Observation> observations = new ArrayList<>();
    private final Set<String> reached = new TreeSet<>();
    private Position committed = new Position(0, 0);
    private boolean isPrepared;

    private TeamSimulation(long seed) {
        // The log is read from the network, so the cluster must always have several members.
        script = ScriptText.parse(ScriptText.format(SimulationScript.draw(seed))
                .replaceFirst("\nmembers [17]\n", "\nmembers 3\n")
                .replace("controllers true", "controllers false"));

        scheduler = new SimScheduler(new Randomness(seed), TraceListener.NONE);
        cluster = new SimCluster(scheduler, script.simConditions(), List.of(this));
        recorder =
                new RequestRecorder(scheduler, cluster, script.simConditions().replyLoss());
        random = scheduler.randomness().of("teams", 0);
        generator = new TeamCommandGenerator(random);
    }

    /// Returns the kinds of faults, and of requests with their verdicts, that the run has reached.
    static Set<String> run(long seed) {
        var simulation = new TeamSimulation(seed);
        simulation.runPhases();
        simulation.check();
        return simulation.reached;
    }

    private void runPhases() {
        cluster.members().forEach(cluster::start);
        cluster.network.conditions(LinkConditions.GOOD);
        ofRoot.addAll(generator.preparation());
        actAsRoot();
        assertThat(scheduler.run(RECOVERY_NANOS, this::observe, () -> isPrepared))
                .as("the teams are created")
                .isTrue();

        var faults = new FaultInjector(scheduler, cluster, faultsFromNow(), (_, _) -> {});
        cluster.network.conditions(script.simConditions().link());
        faults.start();
        actAsUsers();
        scheduler.run(script.simConditions().safetyNanos(), this::observe, () -> false);
        reached.addAll(faults.done().keySet());

        cluster.up().forEach(member -> member.crash(CrashPolicy.values()[random.nextInt(CrashPolicy.values().length)]));
        cluster.network.conditions(LinkConditions.GOOD);
        faults.healAll();
        long goal = committed.index + 100;
        assertThat(scheduler.run(
                        RECOVERY_NANOS,
                        this::observe,
                        () -> cluster.usableMembers().stream()
                                .allMatch(each -> observedIndexes.getOrDefault(each.id, 0L) > goal)))
                .as("all members serve again")
                .isTrue();
    }

    /// Lost disks and new members are left to the other runs, whose checks know their rules.
    private SimulationScript faultsFromNow() {
        var faults = script.scheduledFaults().stream()
                .filter(each -> !each.simFaultKind().isDamage() && each.simFaultKind() != SimFaultKind.RECONFIGURE)
                .map(each -> new ScheduledFault(
                        scheduler.nowNanos() + each.atNanos(), each.simFaultKind(), each.member(), each.amount()))
                .toList();
        return new SimulationScript(script.seed(), script.simConditions(), faults);
    }

    private void actAsRoot() {
        if (ofRoot.isEmpty()) {
            isPrepared = true;
            ofRoot.addAll(generator.ofRoot());
        }
        scheduler.after(
                random.nextLong(150 * MILLI),
                () -> recorder.anyMember(random)
                        .ifPresentOrElse(
                                member -> write(member, User.ROOT, ofRoot.getFirst(), call -> {
                                    if (call.result() != null) {
                                        ofRoot.removeFirst();
                                    }
                                    actAsRoot();
                                }),
                                this::actAsRoot));
    }

    /// The users do not wait for responses, so their requests race with each other and with root's.
    private void actAsUsers() {
        String team = generator.team();
        recorder.anyMember(random).ifPresent(member -> {
            if (random.nextInt(5) == 0) {
                read(member, generator.user(team), generator.prefix(team));
            } else {
                write(member, generator.user(team), generator.ofUser(team), _ -> {});
            }
        });
        scheduler.after(random.nextLong(30 * MILLI), this::actAsUsers);
    }

    private void write(SimMember member, String user, Command command, Consumer<RecordedCall> then) {
        // The address in the audit record identifies the call in the log.
        var origin = new RequestOrigin(
                scheduler.nowMillis(),
                member.id.value(),
                Integer.toString(recorder.calls().size()));
        var action = new AuditAction("simulated", user, "");
        long first = committed.index;
        recorder.write(1, member, command.onBehalfOf(Caller.of(user).withOrigin(origin), action), List.of(), call -> {
            if (call.result() != null && verdict(call.result()) == Verdict.DENIED) {
                expect(user + " is denied " + command, first, model -> !model.isPermitted(user, command));
                reached.add(command.getClass().getSimpleName() + " DENIED");
            }
            then.accept(call);
        });
    }

    private void expect(String text, long first, Predicate<TeamModel> fits) {
        // The index that the member has just applied is observed only after the current event.
        scheduler.after(0, () -> observations.add(new Observation(text, first, committed.index, fits)));
    }

    private void read(SimMember member, String user, String prefix) {
        long first = committed.index;
        var query = RangeQuery.of(TeamCommandGenerator.range(prefix));
        member.attempt(() -> member.member().read(Caller.of(user), query, outcome -> {
            if (outcome instanceof Outcome.Answered<CommandResult>(var result)) {
                Object response = result instanceof CommandResult.Range range
                        ? range.pairs().stream()
                                .map(pair -> pair.value().toString())
                                .toList()
                        : verdict(result);
                expect(
                        user + " reads " + prefix + ": " + response,
                        first,
                        model -> response.equals(model.read(user, prefix)));
                reached.add(response instanceof List ? "Read DONE" : "Read DENIED");
            }
        }));
    }

    @Override
    public void sent(MemberId from, MemberId to, PeerMessage message) {
        if (message instanceof PeerMessage.Consensus(RaftMessage.AppendRequest append)) {
            var previous =
                    new Position(append.previous().term(), append.previous().index());
            for (LogEntry entry : append.entries()) {
                var position = new Position(entry.term(), entry.index());
                sent.put(position, new SentEntry(entry, previous));
                previous = position;
            }
        }
    }

    private void observe() {
        for (SimMember member : cluster.up()) {
            StoreView store = member.member().store();
            Long index = store.applied().index();
            boolean hasMoved = !index.equals(observedIndexes.put(member.id, index));
            if (member.takeHasStarted() || hasMoved) {
                states.computeIfAbsent(index, _ -> new TreeSet<>()).add(TeamModel.describe(store));
            }
            if (index > committed.index) {
                committed = new Position(store.applied().term(), index);
            }
        }
    }

    private void check() {
        Deque<LogEntry> log = new ArrayDeque<>();
        for (SentEntry each = sent.get(committed); each != null; each = sent.get(each.previous)) {
            log.addFirst(each.entry);
        }
        var model = new TeamModel();
        Map<Integer, Verdict> verdicts = new TreeMap<>();
        for (LogEntry entry : log) {
            long index = entry.index();
            List<Command.Audited> commands = commandsOfClients(entry);
            Predicate<Observation> isExplained =
                    each -> each.first <= index && index <= each.last && each.fits.test(model);
            for (var each : commands) {
                observations.removeIf(isExplained);
                Verdict verdict = model.write(((Command.Authenticated) each.command()).user(), each.unwrap());
                verdicts.put(Integer.valueOf(each.origin().address()), verdict);
                reached.add(each.unwrap().getClass().getSimpleName() + " " + verdict);
            }
            observations.removeIf(isExplained);
            for (String state : states.getOrDefault(index, Set.of())) {
                assertThat(state)
                        .as("the state at index %d, after %s", index, commands)
                        .isEqualTo(model.toString());
            }
        }
        assertThat(observations).as("responses that no state explains").isEmpty();
        for (int number = 0; number < recorder.calls().size(); number++) {
            RecordedCall call = recorder.calls().get(number);
            if (call.result() != null) {
                assertThat(verdict(call.result()))
                        .as("%s for %s", call.result(), call.command)
                        .isEqualTo(verdicts.getOrDefault(number, Verdict.DENIED));
            }
        }
    }

    private static List<Command.Audited> commandsOfClients(LogEntry entry) {
        return entry.kind() != EntryKind.COMMAND
                ? List.of()
                : CommandBatch.decode(entry.payload()).commands().stream()
                        .map(CommandCodec::decode)
                        .filter(Command.Audited.class::isInstance)
                        .map(Command.Audited.class::cast)
                        .toList();
    }

    private static Verdict verdict(CommandResult result) {
        if (!(result instanceof CommandResult.Failed failed)) {
            return Verdict.DONE;
        }
        return switch (failed.failure()) {
            case PERMISSION_DENIED -> Verdict.DENIED;
            case STORED_BYTES_LIMIT -> Verdict.OVER_LIMIT;
            default -> Verdict.INVALID;
        };
    }
}
