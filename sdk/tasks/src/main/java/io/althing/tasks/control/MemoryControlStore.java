package io.althing.tasks.control;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The control store of a driver that runs without a cluster. It keeps the state of one job on one
/// node in the driver's memory.
public final class MemoryControlStore implements ControlStore {
    private static final int DEAD_ACTORS_MAX = 1000;

    // The monitor of this object guards all fields.
    private final String secret;

    @GuardedBy("this")
    private final List<ControlView.Node> nodes = new ArrayList<>();

    @GuardedBy("this")
    private final List<ControlView.Job> jobs = new ArrayList<>();

    @GuardedBy("this")
    private final Map<String, ControlView.Actor> actors = new LinkedHashMap<>();

    @GuardedBy("this")
    private final Map<String, byte[]> creations = new HashMap<>();

    @GuardedBy("this")
    private final Map<String, ControlView.Group> groups = new LinkedHashMap<>();

    @GuardedBy("this")
    private final Deque<String> deadActors = new ArrayDeque<>();

    @GuardedBy("this")
    private long revision = 1;

    @GuardedBy("this")
    private boolean closed;

    public MemoryControlStore(String secret) {
        this.secret = secret;
    }

    @Override
    public String secret() {
        return secret;
    }

    @Override
    public synchronized void registerNode(ControlView.Node node) {
        nodes.add(node);
        changed();
    }

    @Override
    public synchronized ControlView.Job startJob(
            String namespace, List<String> codePath, Map<String, String> settings) {
        ControlView.Job job = new ControlView.Job(jobs.size() + 1, namespace, codePath, settings, false);
        jobs.add(job);
        changed();
        return job;
    }

    @Override
    public synchronized void createActor(ControlView.ActorSpec spec, byte[] creation) {
        if (actors.containsKey(spec.id())) {
            return;
        }
        for (ControlView.Actor other : actors.values()) {
            if (!spec.name().isEmpty()
                    && other.phase() != ControlView.Phase.DEAD
                    && other.spec().name().equals(spec.name())
                    && other.spec().namespace().equals(spec.namespace())) {
                throw taken("An actor", spec.name(), spec.namespace());
            }
        }
        actors.put(spec.id(), new ControlView.Actor(spec, ControlView.Phase.PENDING, 0, 0, "", -1, "", ""));
        creations.put(spec.id(), creation);
        changed();
    }

    @Override
    public synchronized byte[] creation(String actor) {
        return creations.getOrDefault(actor, new byte[0]);
    }

    @Override
    public synchronized void actorStarted(String id, long incarnation, String address) {
        ControlView.Actor actor = actors.get(id);
        if (actor != null && actor.phase() == ControlView.Phase.STARTING && actor.incarnation() == incarnation) {
            actors.put(
                    id,
                    new ControlView.Actor(
                            actor.spec(),
                            ControlView.Phase.ALIVE,
                            incarnation,
                            actor.restarts(),
                            actor.node(),
                            actor.bundle(),
                            address,
                            actor.reason()));
            changed();
        }
    }

    @Override
    public synchronized void actorStopped(String id, long incarnation, boolean restart, String reason) {
        ControlView.Actor actor = actors.get(id);
        if (actor != null
                && actor.phase() != ControlView.Phase.DEAD
                && (incarnation == 0 || incarnation == actor.incarnation())) {
            stop(actor, restart, reason);
            changed();
        }
    }

    @Override
    public synchronized void createGroup(ControlView.GroupSpec spec) {
        for (ControlView.Group other : groups.values()) {
            if (!spec.name().isEmpty()
                    && !other.removed()
                    && other.spec().name().equals(spec.name())
                    && other.spec().namespace().equals(spec.namespace())) {
                throw taken("A placement group", spec.name(), spec.namespace());
            }
        }
        groups.put(spec.id(), new ControlView.Group(spec, List.of(), false));
        changed();
    }

    @Override
    public synchronized void removeGroup(String id) {
        groups.computeIfPresent(id, (key, group) -> new ControlView.Group(group.spec(), List.of(), true));
        changed();
    }

    @Override
    @SuppressWarnings("WaitNotInLoop") // An early return is allowed: the caller polls again.
    public synchronized ControlView view(long afterRevision, long waitMillis) {
        if (revision <= afterRevision && waitMillis > 0 && !closed) {
            try {
                wait(waitMillis);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        return snapshot();
    }

    @Override
    public long sessionLeftMillis() {
        return Long.MAX_VALUE;
    }

    @Override
    public void report(ProcessReport report) {
        // Without a cluster there is no console.
    }

    @Override
    public synchronized void close() {
        closed = true;
        notifyAll();
    }

    private static IllegalArgumentException taken(String what, String name, String namespace) {
        return new IllegalArgumentException(what + " with the name " + name + " exists already in the namespace "
                + namespace + ". Use that one, or choose another name.");
    }

    @GuardedBy("this")
    private ControlView snapshot() {
        return new ControlView(
                revision,
                List.copyOf(nodes),
                List.copyOf(jobs),
                List.copyOf(actors.values()),
                List.copyOf(groups.values()));
    }

    @GuardedBy("this")
    private void stop(ControlView.Actor actor, boolean restart, String reason) {
        ControlView.ActorSpec spec = actor.spec();
        boolean again = restart && (spec.maxRestarts() < 0 || actor.restarts() < spec.maxRestarts());
        actors.put(
                spec.id(),
                new ControlView.Actor(
                        spec,
                        again ? ControlView.Phase.PENDING : ControlView.Phase.DEAD,
                        actor.incarnation(),
                        actor.restarts() + (again ? 1 : 0),
                        "",
                        -1,
                        "",
                        reason));
        if (!again) {
            creations.remove(spec.id());
            deadActors.add(spec.id());
            if (deadActors.size() > DEAD_ACTORS_MAX) {
                actors.remove(deadActors.remove());
            }
        }
    }

    @GuardedBy("this")
    private void changed() {
        revision++;
        for (ControlView.Actor actor : List.copyOf(actors.values())) {
            ControlView.Group group = groups.get(actor.spec().demand().group());
            if (group != null && group.removed() && actor.phase() != ControlView.Phase.DEAD) {
                stop(actor, false, "its placement group was removed");
            }
        }
        for (ControlView.Node node : nodes) {
            List.copyOf(groups.values()).forEach(group -> place(group, node));
            List.copyOf(actors.values()).forEach(actor -> place(actor, node));
        }
        notifyAll();
    }

    @GuardedBy("this")
    private void place(ControlView.Group group, ControlView.Node node) {
        List<Map<String, Double>> bundles = group.spec().bundles();
        if (group.removed()
                || !group.nodes().isEmpty()
                || (group.spec().strategy().equals("STRICT_SPREAD") && bundles.size() > 1)) {
            return;
        }
        Map<String, Double> sum = new HashMap<>();
        bundles.forEach(bundle -> bundle.forEach((name, amount) -> sum.merge(name, amount, Double::sum)));
        if (Resources.fit(sum, Resources.unreserved(snapshot(), node, "", -1))) {
            groups.put(
                    group.spec().id(),
                    new ControlView.Group(group.spec(), Collections.nCopies(bundles.size(), node.id()), false));
        }
    }

    @GuardedBy("this")
    private void place(ControlView.Actor actor, ControlView.Node node) {
        if (actor.phase() == ControlView.Phase.PENDING) {
            Resources.place(snapshot(), node, actor.spec().demand())
                    .ifPresent(bundle -> actors.put(
                            actor.spec().id(),
                            new ControlView.Actor(
                                    actor.spec(),
                                    ControlView.Phase.STARTING,
                                    revision,
                                    actor.restarts(),
                                    node.id(),
                                    bundle,
                                    "",
                                    actor.reason())));
        }
    }
}
