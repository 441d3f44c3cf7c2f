package io.althing.lab.model;

import io.althing.lab.stage.NodeContext;
import io.althing.lab.stage.StageMessage;
import io.althing.lab.stage.StageModel;
import io.althing.lab.stage.StageNode;
import io.althing.lab.stage.StageRequest;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Models replication without a leader. Any node sends a request to N replicas. It answers a read
/// after R replies, and a write after W replies. The source is DeCandia et al., "Dynamo" (SOSP
/// 2007), sections 4.5 and 5. As in Cassandra, the write with the latest timestamp wins; there are
/// no vector clocks and no hinted handoff.
final class QuorumModel implements StageModel {
    static final String REPLICAS = "n";
    static final String READ_QUORUM = "r";
    static final String WRITE_QUORUM = "w";
    static final String REPAIRS = "read-repair";

    /// A value, with the wall-clock time and the id of the node that coordinated its write.
    record Version(int millis, int node, String value) {
        static final Version NONE = new Version(-1, 0, StageRequest.NO_VALUE);
        static final Comparator<Version> ORDER = Comparator.comparingInt(Version::millis)
                .thenComparingInt(Version::node)
                .thenComparing(Version::value);

        @Override
        public String toString() {
            return equals(NONE) ? value : value + "@" + millis;
        }
    }

    record Put(Version version) implements StageMessage.Round {}

    record Stored(String value) implements StageMessage {}

    record Get(String request) implements StageMessage.Round {}

    record Found(String request, Version version) implements StageMessage {}

    record Repair(Version version) implements StageMessage {}

    private static final class Disk {
        Version version = Version.NONE;
    }

    /// A request that this node coordinates, with the answers that replicas have sent so far.
    private record Coordination(StageRequest request, Map<Integer, Version> answers) {}

    private final ModelOptions options;
    private final List<Integer> replicas;

    QuorumModel(ModelOptions options) {
        this.options = options;
        replicas = SERVERS.subList(0, options.get(REPLICAS));
        if (Math.max(options.get(READ_QUORUM), options.get(WRITE_QUORUM)) > replicas.size()) {
            throw new IllegalArgumentException("R and W must not be greater than N");
        }
    }

    @Override
    public Layout layout() {
        return new Layout(SERVERS, SERVERS, "write", SERVERS, 3_000);
    }

    @Override
    public StageNode start(NodeContext context) {
        return new Server(context, context.disk(Disk.class, Disk::new));
    }

    private final class Server implements StageNode {
        private final NodeContext node;
        private final Disk disk;
        private final Map<String, Coordination> requests = new HashMap<>();

        Server(NodeContext node, Disk disk) {
            this.node = node;
            this.disk = disk;
        }

        @Override
        public void request(StageRequest request) {
            requests.put(request.name(), new Coordination(request, new TreeMap<>()));
            node.send(
                    replicas,
                    request.isWrite()
                            ? new Put(new Version(node.wallMillis(), node.id(), request.name()))
                            : new Get(request.name()));
        }

        @Override
        public void receive(int from, StageMessage message) {
            switch (message) {
                case Put(Version version) -> {
                    store(version);
                    node.send(from, new Stored(version.value));
                }
                case Repair(Version version) -> {
                    if (store(version)) {
                        node.note("quorum.repaired", version.value);
                    }
                }
                case Get(String request) -> node.send(from, new Found(request, disk.version));
                case Stored(String request) -> onAnswer(from, request, Version.NONE);
                case Found(String request, Version version) -> onAnswer(from, request, version);
                default -> throw new IllegalArgumentException(message.label());
            }
        }

        /// Stores a version if it is newer than the replica's own, and returns whether it was. The
        /// replica acknowledges an older version too. A write that misses its quorum is never
        /// rolled back.
        private boolean store(Version version) {
            boolean isNewer = Version.ORDER.compare(version, disk.version) > 0;
            disk.version = isNewer ? version : disk.version;
            return isNewer;
        }

        /// Counts a replica's answer, completes the request at its quorum, and repairs outdated
        /// replicas if read repair is on. With R + W > N, any R replicas include one that has the
        /// last acknowledged write.
        private void onAnswer(int from, String name, Version version) {
            Coordination open = requests.get(name);
            if (open == null) {
                return;
            }
            open.answers.put(from, version);
            Version latest = Collections.max(open.answers.values(), Version.ORDER);
            boolean isWrite = open.request.isWrite();
            if (open.answers.size() == options.get(isWrite ? WRITE_QUORUM : READ_QUORUM)) {
                node.complete(open.request, isWrite ? "OK" : latest.value);
            }
            if (!isWrite && options.isOn(REPAIRS)) {
                open.answers.replaceAll((replica, known) -> {
                    if (!known.equals(latest)) {
                        node.send(replica, new Repair(latest));
                    }
                    return latest;
                });
            }
        }

        @Override
        public View view() {
            return replicas.contains(node.id())
                    ? new View("replica", "", List.of(disk.version.toString()))
                    : new View("coordinator", "", List.of());
        }
    }
}
