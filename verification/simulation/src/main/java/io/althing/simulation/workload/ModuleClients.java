package io.althing.simulation.workload;

import io.althing.node.membership.FeatureGate;
import io.althing.platform.feature.Features;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.store.StoreView;
import io.althing.store.command.Command;
import io.althing.store.module.StateMachineModules;
import java.util.List;
import java.util.random.RandomGenerator;

/// Simulates clients that send the requests of a [ModuleWorkload] to random members. Each client
/// has one request in flight at a time.
public final class ModuleClients {
    private static final long PAUSE_NANOS_MAX = 200_000_000;

    private final SimScheduler scheduler;
    private final RequestRecorder recorder;
    private final ModuleWorkload workload;
    private final int firstClient;
    private final int clients;
    private final StateMachineModules modules = Features.stateMachines();

    /// Creates the clients, without starting them.
    ///
    /// @param firstClient the number of the first client; the numbers must not overlap with those
    ///     of other workloads
    public ModuleClients(
            SimScheduler simScheduler,
            RequestRecorder requestRecorder,
            ModuleWorkload moduleWorkload,
            int firstClient,
            int clients) {
        this.scheduler = simScheduler;
        this.recorder = requestRecorder;
        this.workload = moduleWorkload;
        this.firstClient = firstClient;
        this.clients = clients;
    }

    public void start() {
        for (int client = firstClient; client < firstClient + clients; client++) {
            pause(client, scheduler.randomness().of("module", client));
        }
    }

    private void pause(int client, RandomGenerator random) {
        recorder.afterPause(client, random, () -> random.nextLong(PAUSE_NANOS_MAX), to -> send(client, random, to));
    }

    private void send(int client, RandomGenerator random, SimMember member) {
        StoreView store = member.member().store();
        Command next = workload.next(store, random);
        if (FeatureGate.refusal(next, store.membership(), modules) == null) {
            recorder.write(client, member, next, List.of(), recordedCall -> pause(client, random));
        } else {
            // Skip the request. The member would reject it from its local state, with a revision that may be older
            // than one that clients have seen.
            pause(client, random);
        }
    }
}
