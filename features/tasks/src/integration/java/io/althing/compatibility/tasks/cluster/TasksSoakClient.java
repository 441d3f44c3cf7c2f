package io.althing.compatibility.tasks.cluster;

import static io.althing.testkit.soak.SoakSession.check;

import io.althing.tasks.cluster.ClusterConnector;
import io.althing.tasks.control.ControlStore;
import io.althing.tasks.control.ControlView;
import io.althing.tasks.control.ControlView.Phase;
import io.althing.testkit.soak.SoakClient;
import io.althing.testkit.soak.SoakSession;
import java.util.List;
import java.util.Map;

/// Plays a node and a driver of tasks, with the runtime's own client. Each round creates an actor and
/// stops it. The node and the job end with the session.
public final class TasksSoakClient implements SoakClient {
    private static final Map<String, Double> CPU = Map.of("CPU", 0.1);
    private static final String ADDRESS = "192.0.2.1:7000/a";

    @Override
    public void run(SoakSession session) {
        try (ControlStore store = new ClusterConnector().connect(String.join(",", session.urls()))) {
            String node = session.name();
            store.registerNode(new ControlView.Node(node, node, ADDRESS, "/none", Map.of("CPU", 4.0), Map.of()));
            int job = store.startJob(node, List.of(), Map.of()).id();
            var demand = new ControlView.Demand(CPU, "", -1);
            session.rounds(name -> {
                store.createActor(
                        new ControlView.ActorSpec(
                                name, job, node, name, "shop.Counter", false, ADDRESS, node, demand, 0, 0, 5),
                        new byte[64]);
                ControlView view = store.view(0, 0);
                while (view.actor(name).orElseThrow().phase() == Phase.PENDING) {
                    view = store.view(view.revision(), SoakSession.TIMEOUT.toMillis());
                }
                long incarnation = view.actor(name).orElseThrow().incarnation();
                store.actorStarted(name, incarnation, ADDRESS);
                store.actorStopped(name, incarnation, false, "its round has ended");
                check(store.view(0, 0).actor(name).orElseThrow().phase(), Phase.DEAD);
            });
        }
    }
}
