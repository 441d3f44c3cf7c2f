package io.althing.feature.consul.simulation;

import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.ConsulRequest;
import io.althing.feature.consul.state.ConsulSession;
import io.althing.feature.consul.state.ConsulView;
import io.althing.feature.consul.state.KvOperation;
import io.althing.feature.consul.state.KvOperation.Verb;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Node;
import io.althing.node.Outcome;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.workload.RecordedCall;
import io.althing.simulation.workload.RecordedRenewals;
import io.althing.simulation.workload.RequestRecorder;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Simulates clients that write a few keys and compete for their locks. Each client has one session
/// at a time. The session ends when the client destroys it, stops renewing it, or reports its
/// health check as critical.
final class ConsulWorkload implements Workload {
    private static final long THINK_NANOS = 200_000_000L;
    private static final int FIRST_CLIENT = 601;
    private static final List<String> KEYS = List.of("a/1", "a/2", "b/1");
    private static final List<Verb> VERBS = List.of(
            Verb.LOCK,
            Verb.LOCK,
            Verb.LOCK,
            Verb.LOCK,
            Verb.LOCK,
            Verb.UNLOCK,
            Verb.SET,
            Verb.CAS,
            Verb.CAS,
            Verb.GET,
            Verb.DELETE,
            Verb.DELETE_CAS);

    private final WorkloadContext context;
    private final RequestRecorder recorder;
    private final ConsulCheck check;
    private long lastLease = 1L << 43;
    private long lastValue;

    ConsulWorkload(WorkloadContext context) {
        this.context = context;
        this.recorder = context.recorder();
        this.check = new ConsulCheck(
                context.history(ConsulModule.NUMBER), context.conditions().clockDrift());
    }

    @Override
    public void start() {
        for (int client = FIRST_CLIENT;
                client < FIRST_CLIENT + context.conditions().consulClients();
                client++) {
            open(client, context.scheduler().randomness().of("consul", client));
        }
    }

    /// Checks the history, unless this run has no Consul clients. In such a run, the keyspace may
    /// contain changes by other workloads, which the check cannot explain.
    @Override
    public long check() {
        return context.conditions().consulClients() == 0 ? 0 : check.check();
    }

    private void open(int client, RandomGenerator random) {
        withMember(client, random, member -> new Owner(client, random).begin(member));
    }

    /// Runs a task after a random delay with a member that is up, unless the run ends first.
    private void withMember(int client, RandomGenerator random, Consumer<SimMember> task) {
        recorder.after(client, random.nextLong(THINK_NANOS), () -> {
            if (!recorder.isClosed()) {
                recorder.anyMember(random).ifPresentOrElse(task, () -> withMember(client, random, task));
            }
        });
    }

    /// Simulates one client from the creation of a session until the client abandons or ends the
    /// session.
    private final class Owner {
        private final int client;
        private final RandomGenerator random;
        private final CheckId health;
        private final ConsulSession session;
        private final RecordedRenewals renewals;

        Owner(int client, RandomGenerator random) {
            long lease = ++lastLease;
            this.client = client;
            this.random = random;
            this.health = new CheckId("consul-" + client, "check-" + lease);
            this.session = new ConsulSession(
                    new UUID(client, lease),
                    lease,
                    "",
                    health.node(),
                    List.of(health.name()),
                    List.of(),
                    Duration.ofMillis(400L * random.nextInt(3)),
                    random.nextBoolean(),
                    Duration.ofMillis(random.nextLong(500, 1_500)));
            this.renewals = check.creates(session, recorder.nowNanos());
        }

        /// Creates the session and links it to its health check in one batch, as the Consul
        /// protocol does.
        void begin(SimMember member) {
            var node = new Node(health.node(), "", "10.0.0.1", new TreeMap<>(), new TreeMap<>());
            var passing = new Check(health, "", "", Health.PASSING, "", "", CheckDefinition.REPORTED);
            var link = RegistryRequest.of(
                    new RegistryOperation.PutNode(node, RegistryOperation.ANY),
                    new RegistryOperation.PutCheck(passing, RegistryOperation.ANY),
                    new RegistryOperation.LinkLease(session.lease(), session.node(), session.checks()));
            var create = ConsulModule.MACHINE.command(new ConsulRequest.CreateSession(session));
            send(member, new Command.Batch(List.of(create, link.command())), call -> {
                if (call.result() instanceof CommandResult.Batch) {
                    withMember(client, random, this::act);
                } else {
                    open(client, random);
                }
            });
        }

        private void act(SimMember member) {
            switch (random.nextInt(50)) {
                case 0 -> open(client, random);
                case 1 ->
                    end(
                            member,
                            ConsulModule.MACHINE.command(
                                    new ConsulRequest.DestroySession(session.id(), session.node())));
                case 2 ->
                    end(
                            member,
                            RegistryRequest.of(new RegistryOperation.ReportHealth(health, Health.CRITICAL, ""))
                                    .command());
                default -> {
                    var view = new ConsulView(member.member().store().keys(ConsulModule.NUMBER));
                    var operations = Stream.generate(() -> operation(view))
                            .limit(Math.max(1, random.nextInt(-2, 4)))
                            .toList();
                    send(member, ConsulModule.MACHINE.command(new ConsulRequest.Execute(operations)), call -> {
                        check.executed(operations, call);
                        withMember(client, random, random.nextInt(3) == 0 ? this::renew : this::act);
                    });
                }
            }
        }

        private KvOperation operation(ConsulView view) {
            if (random.nextInt(40) == 0) {
                return KvOperation.of(Verb.DELETE_TREE, "a/");
            }
            Verb verb = VERBS.get(random.nextInt(VERBS.size()));
            String key = KEYS.get(random.nextInt(KEYS.size()));
            var entry = view.entry(key);
            long index = entry == null ? 0 : entry.changeRevision() - Math.max(0, random.nextInt(-2, 2));
            return new KvOperation(verb, key, Bytes.utf8("c" + ++lastValue), 0, index, session.id());
        }

        /// Renews the session. The client does not wait for the response, and continues even if the
        /// session has ended.
        private void renew(SimMember member) {
            long sentNanos = recorder.nowNanos();
            member.attempt(() -> member.member().keepAlive(session.lease(), outcome -> {
                if (outcome instanceof Outcome.Answered<Long>(var seconds) && seconds > 0) {
                    renewals.renewed(sentNanos, recorder.nowNanos());
                }
            }));
            withMember(client, random, this::act);
        }

        private void end(SimMember member, Command command) {
            renewals.released(recorder.nowNanos());
            send(member, command, call -> {
                if (call.result() instanceof CommandResult.ModuleResult result) {
                    check.ended(session, result.revision());
                }
                // Delete the check. Otherwise the run would wait a minute until the registry forgets its failure.
                var delete = RegistryRequest.of(new RegistryOperation.DeleteCheck(health, RegistryOperation.ANY));
                withMember(client, random, next -> send(next, delete.command(), _ -> {}));
                open(client, random);
            });
        }

        private void send(SimMember member, Command command, Consumer<RecordedCall> then) {
            recorder.write(client, member, command, List.of(), then);
        }
    }
}
