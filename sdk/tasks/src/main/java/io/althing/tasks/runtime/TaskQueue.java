package io.althing.tasks.runtime;

import io.althing.tasks.control.ControlView;
import io.althing.tasks.control.Resources;
import io.althing.tasks.wire.Endpoint;
import io.althing.tasks.wire.WireMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Queues tasks that need the same resources, and leases workers to run them.
///
/// Several short tasks are sent to a worker at once, so that the worker does not wait for the
/// network between them. If one task turns out to be long, the tasks queued behind it are moved to
/// an idle worker (work stealing).
final class TaskQueue implements Route {
    private static final int DEPTH_MAX = 128;
    private static final double PIPELINE_MICROS = 2000;
    private static final int REQUESTS_MAX = 8;
    private static final long HOLD_MILLIS = 500;
    private static final long AVOID_MILLIS = 3000;

    /// A lease of a worker from a node. Until the node grants it, `worker` is empty and the lease
    /// is only a request.
    private static final class Lease {
        final long id;
        final String node;
        final Deque<PendingCall> sent = new ArrayDeque<>();
        String worker = "";
        boolean busy;
        boolean wanted;
        boolean stealing;
        long grantedMillis;
        long usedMillis;

        Lease(long id, String node) {
            this.id = id;
            this.node = node;
        }
    }

    private final Core core;
    private final String key;
    private final ControlView.Demand demand;
    private final String preferredNode;
    private final boolean steals;
    private final Deque<PendingCall> queue = new ArrayDeque<>();
    private final List<Lease> leases = new ArrayList<>();
    private final List<Lease> requests = new ArrayList<>();
    private final Map<String, Long> avoidedUntilMillis = new HashMap<>();
    private List<String> nodes = List.of();
    private long nodesRevision = -1;
    private boolean groupRemoved;
    private double averageMicros = PIPELINE_MICROS;

    TaskQueue(Core core, String key, ControlView.Demand demand, String preferredNode) {
        this.core = core;
        this.key = key;
        this.demand = demand;
        this.preferredNode = preferredNode;
        steals = Boolean.parseBoolean(core.settings.text("althing.tasks.stealing"));
    }

    void add(PendingCall call) {
        call.route = this;
        queue.add(call);
        pump();
    }

    @Override
    public void pump() {
        updateNodes();
        if (groupRemoved) {
            failQueued(Failure.Kind.RUNTIME, "its placement group was removed.");
        }
        long now = nowMillis();
        int depth = (int) Math.max(1, Math.min(DEPTH_MAX, PIPELINE_MICROS / averageMicros));
        while (!queue.isEmpty()) {
            Lease best = null;
            for (Lease lease : leases) {
                if (lease.sent.size() < (best == null ? depth : best.sent.size())
                        && !isDue(lease, now)
                        && core.endpoint.backlogBytes(lease.worker) < BACKLOG_BYTES_MAX) {
                    best = lease;
                }
            }
            if (best == null) {
                break;
            }
            send(best, queue.remove());
        }
        int backlog = queue.size();
        boolean stealing = false;
        for (Lease lease : leases) {
            backlog += Math.max(0, lease.sent.size() - 1);
            stealing |= lease.stealing;
        }
        for (int i = leases.size() - 1; i >= 0; i--) {
            Lease lease = leases.get(i);
            if (lease.sent.isEmpty() && (isDue(lease, now) || (lease.wanted && backlog == 0 && !stealing))) {
                end(lease, true);
            } else if (lease.sent.isEmpty()) {
                stealing = stealing || steal();
                backlog--;
            }
        }
        request(backlog);
    }

    @Override
    public void answered(PendingCall call, long durationMicros) {
        averageMicros = Math.max(1, 0.8 * averageMicros + 0.2 * durationMicros);
        for (Lease lease : leases) {
            if (lease.worker.equals(call.worker)) {
                lease.sent.remove(call);
                lease.usedMillis = nowMillis();
            }
        }
    }

    void granted(WireMessage.Granted granted) {
        find(requests, granted.lease()).ifPresent(lease -> {
            requests.remove(lease);
            leases.add(lease);
            lease.worker = granted.worker();
            lease.grantedMillis = nowMillis();
            lease.usedMillis = lease.grantedMillis;
            pump();
        });
    }

    void busy(long id) {
        find(requests, id).ifPresent(lease -> {
            lease.busy = true;
            pump();
        });
    }

    void wanted(long id) {
        find(leases, id).or(() -> find(requests, id)).ifPresent(lease -> {
            lease.wanted = true;
            pump();
        });
    }

    void denied(WireMessage.Denied denied) {
        find(requests, denied.lease()).ifPresent(lease -> {
            requests.remove(lease);
            avoidedUntilMillis.put(lease.node, nowMillis() + AVOID_MILLIS);
            if (avoidedUntilMillis.keySet().containsAll(nodes)) {
                failQueued(Failure.Kind.WORKER, denied.reason() + ".");
            }
            pump();
        });
    }

    void stolen(String worker, List<Long> ids) {
        for (Lease lease : leases) {
            if (lease.worker.equals(worker)) {
                lease.stealing = false;
                List<PendingCall> calls = lease.sent.stream()
                        .filter(call -> ids.contains(call.id()))
                        .toList();
                lease.sent.removeAll(calls);
                requeue(calls);
                // If nothing was stolen, the worker is about to send a result, and that result triggers pump().
                if (!calls.isEmpty()) {
                    pump();
                }
                return;
            }
        }
    }

    @Override
    public void lost(String peer, Endpoint.Loss loss) {
        if (requests.removeIf(lease -> lease.node.equals(peer))) {
            avoidedUntilMillis.put(peer, nowMillis() + AVOID_MILLIS);
        }
        for (Lease lease : List.copyOf(leases)) {
            if (lease.worker.equals(peer)) {
                end(lease, false);
                // A worker sends each result before it starts the next task. So if all that it sent has
                // arrived, only the first task can have started.
                int started = switch (loss) {
                    case UNREACHED -> 0;
                    case CLOSED -> 1;
                    case SILENT -> lease.sent.size();
                };
                List<PendingCall> again = new ArrayList<>();
                for (PendingCall call : lease.sent) {
                    if (started-- <= 0 || call.takeRetry()) {
                        again.add(call);
                    } else {
                        core.calls.fail(
                                call,
                                new Failure(
                                        Failure.Kind.WORKER,
                                        "its worker " + peer + " died or became unreachable. "
                                                + "If the task may run twice, raise althing.tasks.max-retries.",
                                        "",
                                        new byte[0]));
                    }
                }
                requeue(again);
            }
        }
        pump();
    }

    @Override
    public boolean tick() {
        long now = nowMillis();
        avoidedUntilMillis.values().removeIf(until -> until <= now);
        for (Lease lease : List.copyOf(leases)) {
            if (lease.sent.isEmpty() && !lease.stealing && now - lease.usedMillis > HOLD_MILLIS) {
                end(lease, true);
            }
        }
        if (queue.isEmpty() && leases.stream().allMatch(lease -> lease.sent.size() <= 1)) {
            List.copyOf(requests).forEach(lease -> end(lease, true));
        }
        pump();
        return !(queue.isEmpty() && leases.isEmpty() && requests.isEmpty());
    }

    @Override
    public String obstacle() {
        return isInfeasible() ? Monitor.lack(core.directory.view(), demand) : "waits for a free worker";
    }

    @Override
    public boolean isInfeasible() {
        return nodes.isEmpty() && nodesRevision >= 0;
    }

    private static long nowMillis() {
        return System.nanoTime() / 1_000_000;
    }

    /// Returns whether the lease should be given back: other requests wait for its resources, and
    /// it was held for the minimum time.
    private static boolean isDue(Lease lease, long nowMillis) {
        return lease.wanted && nowMillis - lease.grantedMillis > HOLD_MILLIS;
    }

    private static Optional<Lease> find(List<Lease> among, long id) {
        return among.stream().filter(lease -> lease.id == id).findFirst();
    }

    private void send(Lease lease, PendingCall call) {
        WireMessage.Call message = call.sendTo(lease.worker, 0);
        if (lease.sent.isEmpty()) {
            core.endpoint.send(lease.worker, message);
        } else {
            core.endpoint.sendLater(lease.worker, message);
        }
        lease.sent.add(call);
    }

    private boolean steal() {
        Lease victim = null;
        for (Lease lease : leases) {
            if (steals && lease.sent.size() > (victim == null ? 1 : victim.sent.size())) {
                victim = lease;
            }
        }
        if (victim != null) {
            victim.stealing = true;
            core.endpoint.sendLater(victim.worker, new WireMessage.Steal());
        }
        return victim != null;
    }

    /// Requests leases from the best node that is not known to be busy. Earlier requests stay open
    /// at busy nodes, so the first node that has free resources again gets the work.
    private void request(int backlog) {
        for (int i = 0; i < nodes.size() && backlog > 0; i++) {
            String node = nodes.get(i);
            boolean skip = avoidedUntilMillis.containsKey(node);
            int open = 0;
            for (Lease lease : requests) {
                skip |= lease.busy && lease.node.equals(node);
                open += lease.busy ? 0 : 1;
            }
            if (!skip) {
                for (; open < Math.min(backlog, REQUESTS_MAX); open++) {
                    Lease lease = new Lease(++core.calls.lastLease, node);
                    requests.add(lease);
                    core.endpoint.send(node, new WireMessage.WantLease(lease.id, core.job.id(), key, demand));
                }
                return;
            }
        }
    }

    /// Ranks the nodes that could run the tasks. The caller's node comes first, then the node that
    /// stores most of the arguments, then the other nodes, with the fewest actors first.
    private void updateNodes() {
        ControlView view = core.directory.view();
        if (view.revision() == nodesRevision) {
            return;
        }
        nodesRevision = view.revision();
        groupRemoved = !demand.group().isEmpty()
                && view.group(demand.group()).map(ControlView.Group::removed).orElse(true);
        Map<String, Long> rank = new HashMap<>();
        for (ControlView.Node node : view.nodes()) {
            if (Resources.place(view, node, demand).isPresent()) {
                long actors = view.actors().stream()
                        .filter(actor -> actor.node().equals(node.id()))
                        .count();
                rank.put(
                        node.address(),
                        node.address().equals(core.nodeAddress())
                                ? -2
                                : node.address().equals(preferredNode) ? -1 : actors);
            }
        }
        nodes = new ArrayList<>(rank.keySet());
        Collections.shuffle(nodes);
        nodes.sort(Comparator.comparing(node -> rank.getOrDefault(node, 0L)));
        requests.stream()
                .filter(lease -> !rank.containsKey(lease.node))
                .toList()
                .forEach(lease -> end(lease, true));
    }

    private void end(Lease lease, boolean reusable) {
        leases.remove(lease);
        requests.remove(lease);
        core.endpoint.send(lease.node, new WireMessage.EndLease(lease.id, reusable));
    }

    private void requeue(List<PendingCall> calls) {
        for (int i = calls.size() - 1; i >= 0; i--) {
            calls.get(i).worker = "";
            queue.addFirst(calls.get(i));
        }
    }

    private void failQueued(Failure.Kind kind, String text) {
        List<PendingCall> calls = List.copyOf(queue);
        queue.clear();
        calls.forEach(call -> core.calls.fail(call, new Failure(kind, text, "", new byte[0])));
    }
}
