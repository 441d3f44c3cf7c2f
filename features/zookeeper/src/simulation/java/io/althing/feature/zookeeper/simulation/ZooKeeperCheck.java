package io.althing.feature.zookeeper.simulation;

import io.althing.feature.zookeeper.simulation.ZooKeeperObservations.ObservedNode;
import io.althing.feature.zookeeper.simulation.ZooKeeperObservations.RecordedSession;
import io.althing.feature.zookeeper.state.NodeStat;
import io.althing.feature.zookeeper.state.TreeEvent;
import io.althing.feature.zookeeper.state.TreeEvents;
import io.althing.feature.zookeeper.state.TreeOperation;
import io.althing.feature.zookeeper.state.Znode;
import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.feature.zookeeper.state.ZooKeeperRequest;
import io.althing.feature.zookeeper.state.ZooKeeperResponse;
import io.althing.feature.zookeeper.state.ZooKeeperSession;
import io.althing.simulation.check.Checks;
import io.althing.simulation.check.HistoryRecorder;
import io.althing.simulation.check.KeyspaceReplay;
import io.althing.simulation.workload.RecordedCall;
import io.althing.store.command.CommandResult;
import io.althing.store.data.KeyValue;
import io.althing.store.watch.KeyEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/// Checks the history of a simulation by replaying it on a [ZooKeeperModel]:
///
/// - Each change is the effect of one request, of the end of a session, or of the deletion of empty
///   containers and expired TTL nodes.
/// - Each response equals the model's response.
/// - Each read shows the state at its zxid.
/// - No session expires before its timeout.
public final class ZooKeeperCheck {
    /// The tolerance that the check of session timeouts allows in addition to the clock drift.
    private static final long SLACK_NANOS = 1_000_000L;

    /// A request that a client sent.
    ///
    /// @param response the response; null if the client does not know the outcome
    private record Request(
            ZooKeeperRequest request, @Nullable ZooKeeperResponse response, RecordedCall call) {}

    private final SortedMap<Long, List<KeyEvent>> history;
    private final LongUnaryOperator firstObservedNanos;
    private final LongUnaryOperator latestMillis;
    private final LongUnaryOperator earliestMillis;

    /// The first revision that has each zxid.
    private final Map<Long, Long> firstRevisions = new TreeMap<>();

    private final double clockDrift;
    private final ZooKeeperObservations observations;
    private final KeyspaceReplay keys = new KeyspaceReplay();
    private final ZnodeTree tree = new ZnodeTree(keys);

    /// The answered requests that changed something, keyed by the revision of the change.
    private final Map<Long, Request> changes = new HashMap<>();

    /// The answered requests that changed nothing, keyed by the revision of the state that they
    /// saw.
    private final TreeMap<Long, List<Request>> refusals = new TreeMap<>();

    private final List<Request> unknown = new ArrayList<>();
    private final Map<Long, SortedMap<String, Znode>> states = new HashMap<>();
    private ZooKeeperModel model = ZooKeeperModel.empty();
    private long checked;

    public ZooKeeperCheck(HistoryRecorder historyRecorder, double clockDrift, ZooKeeperObservations observations) {
        this.history = historyRecorder.history();
        this.firstObservedNanos = historyRecorder::firstObservedNanos;
        this.latestMillis = historyRecorder::latestMillis;
        this.earliestMillis = historyRecorder::earliestMillis;
        this.clockDrift = clockDrift;
        this.observations = observations;
    }

    /// Returns the number of facts that were checked.
    public long checked() {
        return checked;
    }

    /// Checks the recorded calls and reads against the history.
    ///
    /// @throws AssertionError if a guarantee is violated
    public void check(List<RecordedCall> calls) {
        calls.forEach(this::sort);
        states.put(0L, model.nodes());
        history.forEach((revision, keyEvents) -> {
            checkRefusals(revision);
            keys.follow(keyEvents);
            change(revision);
            checked++;
        });
        checkRefusals(Long.MAX_VALUE);
        observations.nodes().forEach(this::checkRead);
        Checks.require(
                tree.sessions().isEmpty(), () -> "all leases have ended, but not these sessions: " + tree.sessions());
    }

    private void sort(RecordedCall call) {
        ZooKeeperRequest sent = observations.requests().get(call.command);
        if (sent == null || call.ending() == RecordedCall.Ending.REFUSED) {
            return;
        }
        if (!(call.result() instanceof CommandResult.ModuleResult(var revision, var any))) {
            unknown.add(new Request(sent, null, call));
        } else if (any instanceof ZooKeeperResponse response) {
            Request request = new Request(sent, response, call);
            if (isChange(sent, response)) {
                Request other = changes.put(revision, request);
                Checks.require(other == null, () -> "two requests made the same change: " + other + ", " + request);
            } else {
                refusals.computeIfAbsent(revision, none -> new ArrayList<>()).add(request);
            }
        }
    }

    private static boolean isChange(ZooKeeperRequest request, ZooKeeperResponse response) {
        return switch (response) {
            case ZooKeeperResponse.Failed _ -> false;
            case ZooKeeperResponse.Attached _ -> true;
            case ZooKeeperResponse.Done(var _, var results) ->
                request instanceof ZooKeeperRequest.Write write
                        ? write.operations().stream().anyMatch(each -> !(each instanceof TreeOperation.CheckVersion))
                        : request instanceof ZooKeeperRequest.CloseSession || !results.isEmpty();
        };
    }

    /// Checks the responses of the requests that changed nothing and saw a state before `revision`.
    private void checkRefusals(long revision) {
        SortedMap<Long, List<Request>> due = refusals.headMap(revision);
        for (List<Request> each : due.values()) {
            for (Request request : each) {
                ZooKeeperModel.Result expected = model.execute(request.request, Map.of(), tree.zxid(), sessions());
                Checks.require(
                        expected.response().equals(request.response),
                        () -> "should return " + expected.response() + " and returns " + request.response + ": "
                                + request.request);
                checked++;
            }
        }
        due.clear();
    }

    /// Finds the cause of the change at `revision`, applies it to the model, and checks that the
    /// model then equals the real state.
    private void change(long revision) {
        KeyValue last = keys.get(TreeEvents.KEY);
        boolean isTreeChange = last != null && last.modRevision() == revision;
        TreeEvents events = isTreeChange && last != null ? TreeEvents.of(last) : TreeEvents.NONE;
        long zxid = tree.zxid();
        Checks.require(
                !isTreeChange || zxid > model.zxid(), () -> "zxid " + zxid + " does not grow at revision " + revision);
        SortedMap<String, Znode> nodes = nodes();
        Map<Long, ZooKeeperSession> sessions = sessions();

        Request answered = changes.remove(revision);
        if (answered != null) {
            ZooKeeperModel.Result expected =
                    model.execute(answered.request, timesOf(zxid, nodes, answered.response), zxid, sessions);
            Checks.require(
                    expected.response().equals(answered.response),
                    () -> "should return " + expected.response() + " and returns " + answered.response + ": "
                            + answered.request);
            String difference = expected.model().difference(nodes, sessions, events);
            Checks.require(
                    difference == null,
                    () -> "revision " + revision + " has another effect than " + answered.request + ": " + difference);
            model = expected.model();
        } else {
            model = unknownCause(revision, zxid, nodes, sessions, events);
        }
        states.put(zxid, nodes);
        firstRevisions.putIfAbsent(zxid, revision);
    }

    /// Returns the modification time of each node after the change with this zxid, keyed by path.
    private static Map<String, Long> timesOf(
            long zxid, SortedMap<String, Znode> nodes, @Nullable ZooKeeperResponse response) {
        Map<String, NodeStat> stats = new TreeMap<>();
        nodes.forEach((path, node) -> stats.put(path, node.stat()));
        if (response instanceof ZooKeeperResponse.Done done) {
            for (var result : done.results()) {
                if (result.stat() instanceof NodeStat stat && stat.mzxid() == zxid) {
                    stats.put(result.path(), stat);
                }
            }
        }
        Map<String, Long> times = new TreeMap<>();
        stats.forEach((path, stat) -> times.put(path, stat.mtimeMillis()));
        return times;
    }

    @SuppressWarnings("ModifyCollectionInEnhancedForLoop") // The collection is concurrent.
    private ZooKeeperModel unknownCause(
            long revision,
            long zxid,
            SortedMap<String, Znode> nodes,
            Map<Long, ZooKeeperSession> sessions,
            TreeEvents events) {
        for (long session : model.sessions()) {
            if (!sessions.containsKey(session)) {
                ZooKeeperModel after = model.endSession(session, zxid);
                String difference = after.difference(nodes, sessions, events);
                Checks.require(
                        difference == null,
                        () -> "session " + session + " ends with another effect at revision " + revision + ": "
                                + difference);
                checkEnd(session, firstObservedNanos.applyAsLong(revision));
                return after;
            }
        }
        for (Request request : unknown) {
            if (request.call.floorRevision < revision) {
                ZooKeeperModel after = model.execute(request.request, timesOf(zxid, nodes, null), zxid, sessions)
                        .model();
                if (after.difference(nodes, sessions, events) == null) {
                    if (isUnique(request.request)) {
                        unknown.remove(request);
                    }
                    return after;
                }
            }
        }
        List<String> paths = events.events().stream().map(TreeEvent::path).toList();
        ZooKeeperModel cleaned = model.deleteDue(
                paths,
                changed -> latestMillis.applyAsLong(revision)
                        - earliestMillis.applyAsLong(firstRevisions.getOrDefault(changed, 0L)),
                zxid);
        if (!paths.isEmpty() && cleaned.difference(nodes, sessions, events) == null) {
            return cleaned;
        }
        throw new AssertionError("no request explains revision " + revision + ": " + events + ", "
                + model.difference(nodes, sessions, events));
    }

    /// Returns whether the effect of a request identifies it among all requests. That is not so for
    /// deletions, which may be mistaken for each other.
    private static boolean isUnique(ZooKeeperRequest request) {
        return request instanceof ZooKeeperRequest.Write write
                && write.operations().stream()
                        .anyMatch(
                                each -> each instanceof TreeOperation.Create || each instanceof TreeOperation.SetData);
    }

    private void checkEnd(long id, long atNanos) {
        RecordedSession session = observations.sessions().get(id);
        if (session == null || session.closedNanos() <= atNanos) {
            return;
        }
        // A fast clock lets the session expire after less real time than its timeout.
        long leastNanos = (long) (session.timeoutNanos / (1 + clockDrift)) - SLACK_NANOS;
        long livedNanos = atNanos - session.renewedNanos();
        Checks.require(
                livedNanos >= leastNanos,
                () -> "session " + id + " with a timeout of " + session.timeoutNanos + " ns ended " + livedNanos
                        + " ns after it was renewed");
        checked++;
    }

    private void checkRead(ObservedNode read) {
        checked++;
        Checks.require(
                read.zxid() >= read.seenZxid(),
                () -> "a session reads a state older than one that it has seen: " + read);
        SortedMap<String, Znode> state = states.get(read.zxid());
        Checks.require(state != null, () -> "a session reads a state that never existed: " + read);
        if (state != null) {
            Znode node = state.get(read.path());
            List<String> children = ZooKeeperModel.children(state.keySet(), read.path());
            Checks.require(
                    (node == null ? read.node() == null : node.equals(read.node())) && children.equals(read.children()),
                    () -> "should read " + node + " with " + children + ": " + read);
        }
    }

    private Map<Long, ZooKeeperSession> sessions() {
        Map<Long, ZooKeeperSession> sessions = new TreeMap<>();
        tree.sessions().forEach(each -> sessions.put(each.attachment().session(), each));
        return sessions;
    }

    /// Returns all nodes except `/zookeeper` and the nodes below it, keyed by path.
    private SortedMap<String, Znode> nodes() {
        SortedMap<String, Znode> nodes = new TreeMap<>();
        add(ZooKeeperModel.ROOT, nodes);
        return nodes;
    }

    private void add(String path, SortedMap<String, Znode> nodes) {
        Znode node = tree.find(path);
        Checks.require(node != null, () -> path + " is a child and does not exist");
        if (node != null) {
            nodes.put(path, node);
        }
        for (String name : tree.children(path)) {
            String child = path.equals(ZooKeeperModel.ROOT) ? path + name : path + "/" + name;
            if (!child.equals(ZooKeeperModel.RESERVED)) {
                add(child, nodes);
            }
        }
    }
}
