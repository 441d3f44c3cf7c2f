package io.althing.simulation;

import io.althing.node.Member;
import io.althing.node.Member.MemberStatus;
import io.althing.platform.feature.Features;
import io.althing.raft.Raft;
import io.althing.raft.membership.MemberId;
import io.althing.simulation.check.CommittedLogCheck;
import io.althing.simulation.check.DeadlineCheck;
import io.althing.simulation.check.DurationCheck;
import io.althing.simulation.check.HistoryRecorder;
import io.althing.simulation.check.LeaseCheck;
import io.althing.simulation.check.LinearizabilityCheck;
import io.althing.simulation.check.MembershipCheck;
import io.althing.simulation.check.QuorumCheck;
import io.althing.simulation.check.RaftSafetyCheck;
import io.althing.simulation.check.ReplicaCheck;
import io.althing.simulation.check.RevisionCheck;
import io.althing.simulation.check.SerializabilityCheck;
import io.althing.simulation.check.TimeCheck;
import io.althing.simulation.check.WatchCheck;
import io.althing.simulation.cluster.FaultInjector;
import io.althing.simulation.cluster.SimCluster;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.patch.Probe;
import io.althing.simulation.run.SimulationResult;
import io.althing.simulation.run.SimulationRunner;
import io.althing.simulation.run.TraceListener;
import io.althing.simulation.script.LinkConditions;
import io.althing.simulation.script.Randomness;
import io.althing.simulation.script.ScriptText;
import io.althing.simulation.script.SimConditions;
import io.althing.simulation.script.SimulationScript;
import io.althing.simulation.workload.KeyValueWorkload;
import io.althing.simulation.workload.LeaseLockWorkload;
import io.althing.simulation.workload.ModuleClients;
import io.althing.simulation.workload.ModuleWorkload;
import io.althing.simulation.workload.ProtectedCounter;
import io.althing.simulation.workload.RecordedCall;
import io.althing.simulation.workload.RequestRecorder;
import io.althing.simulation.workload.WatchWorkload;
import io.althing.store.module.StateMachineModules;
import io.althing.store.watch.KeyEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs one script on a simulated cluster, in three phases:
///
/// 1. Faults are injected. No invariant may be violated.
/// 2. A majority of the members is healed, and must serve requests again.
/// 3. All members are healed. Every member must serve requests and reach the same state.
public final class Simulation {
    private static final long SECOND = 1_000_000_000L;

    /// How long a healed cluster may take to serve again. This allows for twenty election timeouts,
    /// and for requests that wait until their deadline.
    private static final long RECOVERY_NANOS = 40 * SECOND;

    private static final long LEASES_END_NANOS = 120 * SECOND;

    private final SimulationScript simulationScript;
    private final SimConditions conditions;
    private final Randomness randomness;
    private final SimScheduler scheduler;
    private final SimCluster cluster;
    private final MembershipCheck members = new MembershipCheck();
    private final RaftSafetyCheck raftSafety = new RaftSafetyCheck(members);
    private final QuorumCheck quorums = new QuorumCheck();
    private final ReplicaCheck replicas;
    private final TimeCheck time;
    private final DeadlineCheck deadlines;
    private final DurationCheck durations;
    private final HistoryRecorder keyHistory;
    private final RequestRecorder recorder;
    private final LeaseLockWorkload leaseLockClients;
    private final WatchWorkload watchWorkload;
    private final List<Workload> workloads = new ArrayList<>();

    /// The history of each state machine module's keyspace, by number.
    private final SortedMap<Integer, HistoryRecorder> moduleHistories = new TreeMap<>();

    /// The last observed Raft status of each member. Raft creates a new status object at each step,
    /// so comparing identities detects a change.
    private final Map<MemberId, Raft.RaftStatus> observed = new HashMap<>();

    private final FaultInjector faultInjector;
    private long checked;
    private long undecided;

    private Simulation(SimulationScript simulationScript, TraceListener traceListener, List<FeatureSimulation> others) {
        this.simulationScript = simulationScript;
        this.conditions = simulationScript.simConditions();
        this.randomness = new Randomness(simulationScript.seed());
        this.scheduler = new SimScheduler(randomness, traceListener);
        this.deadlines = new DeadlineCheck(scheduler, conditions.clockDrift());
        this.durations = new DurationCheck(scheduler, conditions.clockDrift());
        this.cluster =
                new SimCluster(scheduler, conditions, List.of(members, raftSafety, quorums, deadlines, durations));
        this.replicas = new ReplicaCheck(scheduler);
        this.time = new TimeCheck(scheduler, conditions.clockDrift());
        this.keyHistory = HistoryRecorder.ofClientKeys(scheduler);
        for (int module : Features.stateMachines().numbers()) {
            moduleHistories.put(module, HistoryRecorder.ofModule(scheduler, module));
        }
        this.recorder = new RequestRecorder(scheduler, cluster, conditions.replyLoss());
        this.leaseLockClients = new LeaseLockWorkload(scheduler, recorder, conditions);
        this.watchWorkload = new WatchWorkload(scheduler, recorder, conditions);
        var context = new WorkloadContext(scheduler, cluster, recorder, conditions, moduleHistories);
        FeatureSimulation.installed().forEach(feature -> workloads.add(feature.workload(context)));
        workloads.add(new LimitWorkload(context, keyHistory));
        workloads.add(new FullDisksWorkload(context));
        others.forEach(feature -> workloads.add(feature.workload(context)));
        workloads.forEach(cluster::addProvider);
        this.faultInjector = new FaultInjector(scheduler, cluster, simulationScript, this::pauseClient);
    }

    /// Runs simulations for a caller in another class loader, such as the runner of patched code.
    public static final class IsolatedRunner implements SimulationRunner {
        @Override
        public String script(long seed) {
            return ScriptText.format(SimulationScript.draw(seed));
        }

        @Override
        public SimulationResult run(String script, TraceListener traceListener) {
            return Simulation.run(ScriptText.parse(script), traceListener);
        }
    }

    public static SimulationResult run(SimulationScript simulationScript, TraceListener traceListener) {
        return new Simulation(simulationScript, traceListener, List.of()).run();
    }

    /// Runs a script with additional clients for a state machine module. The module must be on the
    /// class path.
    public static SimulationResult run(
            SimulationScript simulationScript, TraceListener traceListener, ModuleWorkload moduleWorkload) {
        return run(
                simulationScript,
                traceListener,
                context -> new ModuleClients(context.scheduler(), context.recorder(), moduleWorkload, 101, 3)::start);
    }

    /// Runs a script with the additional workload of a feature. The feature must be on the class
    /// path.
    public static SimulationResult run(
            SimulationScript simulationScript, TraceListener traceListener, FeatureSimulation feature) {
        return new Simulation(simulationScript, traceListener, List.of(feature)).run();
    }

    private SimulationResult run() {
        Probe.begin(randomness.of("chances", 0), conditions.chanceShare());
        String failure = null;
        try {
            runPhases();
            checkStores();
            checkHistory();
        } catch (Throwable thrown) {
            failure = FailureText.of(thrown);
            scheduler.trace(TraceListener.TraceKind.FAULT, "verdict", failure);
        }
        return verdict(failure);
    }

    private void runPhases() {
        scheduler.trace(TraceListener.TraceKind.FAULT, "conditions", conditions.toString());
        cluster.members().forEach(cluster::start);
        new KeyValueWorkload(scheduler, recorder, conditions).start();
        leaseLockClients.start();
        watchWorkload.start();
        workloads.forEach(Workload::start);
        faultInjector.start();
        scheduler.run(conditions.safetyNanos(), this::afterEvent, () -> false);
        // Check the invariants now too, because leases still exist here, unlike in the final state.
        checkStores();
        Probe.disableChances();
        recorder.deliverAllReplies();
        cluster.network.conditions(LinkConditions.GOOD);
        faultInjector.healMajority(randomness.of("peace", 0));
        long knownIndex =
                states().stream().mapToLong(MemberStatus::appliedIndex).max().orElse(0);
        if (!scheduler.run(RECOVERY_NANOS, this::afterEvent, () -> isMajorityServing(knownIndex))) {
            throw new AssertionError("a healed majority does not serve: " + states());
        }
        faultInjector.healAll();
        if (!scheduler.run(RECOVERY_NANOS, this::afterEvent, this::isEveryMemberServing)) {
            throw new AssertionError("the healed cluster does not serve: " + states());
        }
        recorder.close();
        workloads.forEach(Workload::calm);
        long endNanos = workloads.stream().mapToLong(Workload::endNanos).reduce(LEASES_END_NANOS, Math::max);
        if (!scheduler.run(endNanos, this::afterEvent, this::isIdleAndEqual)) {
            throw new AssertionError("members do not reach the same state: " + states());
        }
    }

    /// Checks the index and the invariants of every state machine module, on every running member.
    private void checkStores() {
        StateMachineModules modules = Features.stateMachines();
        for (SimMember member : cluster.up()) {
            member.member().store().maintenance().verifyIndex();
            modules.all()
                    .forEach(module ->
                            module.checkInvariants(member.member().store().keys(module.number())));
        }
    }

    private void checkHistory() {
        RevisionCheck revisions = new RevisionCheck(allRevisions(), recorder.calls(), 1);
        LinearizabilityCheck blind = new LinearizabilityCheck(recorder.calls());
        SerializabilityCheck graph = new SerializabilityCheck(recorder.calls());
        WatchCheck watches = new WatchCheck(keyHistory.history());
        LeaseCheck leases = new LeaseCheck(keyHistory, conditions.clockDrift());
        revisions.check();
        blind.check();
        graph.check();
        watches.check(watchWorkload.recordedWatches());
        leases.check(leaseLockClients.sessions(), leaseLockClients.resources());
        checked = revisions.checked()
                + blind.checked()
                + graph.checked()
                + watches.checked()
                + leases.checked()
                + workloads.stream().mapToLong(Workload::check).sum();
        undecided = blind.undecided();
    }

    /// Returns the changes of client keys at each revision. The list is empty for a revision that
    /// changed only the keyspaces of modules.
    private SortedMap<Long, List<KeyEvent>> allRevisions() {
        SortedMap<Long, List<KeyEvent>> all = new TreeMap<>(keyHistory.history());
        for (HistoryRecorder module : moduleHistories.values()) {
            module.history().keySet().forEach(revision -> all.putIfAbsent(revision, List.of()));
        }
        return all;
    }

    private SimulationResult verdict(@Nullable String failure) {
        return new SimulationResult(
                failure,
                ScriptText.format(simulationScript),
                scheduler.traceHash(),
                scheduler.eventCount(),
                scheduler.nowNanos(),
                recorder.calls().size()
                        + leaseLockClients.sessions().size()
                        + watchWorkload.recordedWatches().size()
                        + workloads.stream().mapToLong(Workload::requests).sum(),
                checked + replicas.checked() + keyHistory.observedRevisions(),
                leaseLockClients.resources().stream()
                        .mapToLong(ProtectedCounter::lostUnfenced)
                        .sum(),
                undecided,
                faultInjector.done(),
                Probe.marks());
    }

    private void pauseClient(int number, long nanos) {
        int lockersCount = conditions.lockers();
        int clients = conditions.clients();
        recorder.pause(
                lockersCount == 0 ? (number - 1) % clients + 1 : clients + (number - 1) % lockersCount + 1, nanos);
    }

    // Statuses are compared by identity, because comparing their values would take longer than the checks.
    @SuppressWarnings("ReferenceEquality")
    private void afterEvent() {
        for (SimMember member : cluster.members()) {
            if (member.takeHasRun()) {
                Raft.RaftStatus consensus = member.member().control().consensus();
                if (member.takeHasStarted()) {
                    member.member().store().maintenance().verifyIndex();
                    members.started(member.id, member.disk.isDamaged());
                    raftSafety.started(consensus, member.disk.isDamaged());
                    if (cluster.up().size() == 1) {
                        time.startedAlone();
                    }
                }
                if (consensus != observed.put(member.id, consensus)) {
                    members.observe(consensus);
                    raftSafety.observe(consensus);
                    quorums.observe(consensus);
                }
                deadlines.observe(member, consensus);
                durations.observe(member, consensus);
                if (replicas.check(member)) {
                    time.observe(member);
                    CommittedLogCheck.observe(member, consensus);
                    keyHistory.observe(member);
                    moduleHistories.values().forEach(module -> module.observe(member));
                    leaseLockClients.observeGrants(member);
                }
            }
        }
    }

    private List<MemberStatus> states() {
        return cluster.up().stream().map(each -> each.member().status()).toList();
    }

    /// Returns whether a majority of the voters follows one leader and has applied an entry after
    /// `knownIndex`. The leader may be a member that was not healed, because it stays the leader
    /// while it reaches a majority.
    private boolean isMajorityServing(long knownIndex) {
        return cluster.leader().stream().anyMatch(leader -> {
            SortedSet<MemberId> voters = leader.configuration().voters();
            long followers = cluster.up().stream()
                    .filter(each -> voters.contains(each.id))
                    .map(each -> each.member().status())
                    .filter(state -> state.leaderId() == leader.id.value() && state.appliedIndex() > knownIndex)
                    .count();
            return 2 * followers > voters.size();
        });
    }

    /// Returns whether every usable member of the configuration is running and follows the same
    /// leader, and that leader is a voter.
    private boolean isEveryMemberServing() {
        List<SimMember> belonging = cluster.currentMembers();
        return !belonging.isEmpty()
                && isVoter(cluster.leader().orElseThrow())
                && belonging.stream().allMatch(SimMember::isUp)
                && isSame(belonging, each -> each.member().status().leaderId());
    }

    private static boolean isVoter(SimMember member) {
        return member.configuration().voters().contains(member.id);
    }

    private boolean isIdleAndEqual() {
        // Call isOver on every workload, without short-circuiting: a workload may stop its clients in that call.
        boolean isWorking = workloads.stream().filter(each -> !each.isOver()).count() > 0;
        // Check leases first, because waiting for them to expire takes most of this phase.
        if (isWorking || cluster.leader().stream().anyMatch(leader -> hasLeasesToAwait(leader.member()))) {
            return false;
        }
        boolean isRequestOpen =
                !recorder.calls().isEmpty() && !recorder.calls().getLast().isOver();
        boolean isOngoing = isRequestOpen || !isEveryMemberServing();
        if (isOngoing || cluster.leader().orElseThrow().configuration().isJoint()) {
            return false;
        }
        List<Member> all =
                cluster.currentMembers().stream().<Member>map(SimMember::member).toList();
        return isSame(all, each -> each.status().appliedIndex())
                && isSame(all, each -> each.status().stateHash())
                && recorder.calls().stream().allMatch(RecordedCall::isOver)
                && all.stream().noneMatch(Simulation::hasLeasesToAwait);
    }

    /// Returns whether the member has a lease that must expire before the run ends. Leases with a
    /// TTL of an hour or more do not count, because modules use them as timers.
    private static boolean hasLeasesToAwait(Member member) {
        return member.store().leases().stream().anyMatch(lease -> lease.ttl().toHours() < 1);
    }

    private static <T> boolean isSame(List<T> all, Function<T, Object> what) {
        return all.stream().map(what).distinct().count() == 1;
    }
}
