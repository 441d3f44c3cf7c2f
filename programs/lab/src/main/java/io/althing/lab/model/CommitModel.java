package io.althing.lab.model;

import io.althing.lab.stage.NodeContext;
import io.althing.lab.stage.StageMessage;
import io.althing.lab.stage.StageModel;
import io.althing.lab.stage.StageNode;
import io.althing.lab.stage.StageRequest;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Models a transfer between two databases that must commit in both or in neither. There are three
/// kinds of coordinator: two-phase commit, three-phase commit, and two-phase commit with a log that
/// Raft replicates.
///
/// The sources are Bernstein, Hadzilacos and Goodman, "Concurrency Control and Recovery in Database
/// Systems" (1987), sections 7.4 and 7.5, and Gray and Lamport, "Consensus on Transaction Commit"
/// (2006), section 4.2. The replicated coordinator is the simple design with which that section
/// begins. It is not Paxos Commit, which replicates each vote.
///
/// In this model of three-phase commit, a database decides alone after a timeout, as in `./althing
/// sim commit`. The book's termination protocol elects a new coordinator instead, which also
/// survives a crash between two `PreCommit`s. The first version of that protocol fails in a
/// partition just as this model does. The second version needs a majority, and blocks without one.
final class CommitModel implements StageModel {
    enum Kind {
        TWO_PHASE,
        THREE_PHASE,
        REPLICATED
    }

    private static final List<Integer> REPLICAS = List.of(1, 2, 3);
    private static final List<Integer> DATABASES = List.of(4, 5);
    private static final int RESEND_MILLIS = 500;
    private static final int VOTE_TIMEOUT_MILLIS = 1_000;
    private static final int DATABASE_TIMEOUT_MILLIS = 2_000;

    /// The states of a transfer. The coordinator also writes these states to its log.
    enum State {
        PREPARED,
        PRECOMMITTED,
        COMMITTED,
        ABORTED;

        boolean isFinal() {
            return this == COMMITTED || this == ABORTED;
        }

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    record Prepare(String transfer) implements StageMessage.Round {}

    record PreCommit(String transfer) implements StageMessage.Round {}

    record Commit(String transfer) implements StageMessage.Round {}

    record Abort(String transfer) implements StageMessage.Round {}

    /// A database's vote or acknowledgement: it reports the state that the transfer has reached
    /// there.
    record Reached(String transfer, State state) implements StageMessage {}

    private static final class Disk {
        final Map<String, State> transfers = new LinkedHashMap<>();

        List<String> lines(String first) {
            return transfers.entrySet().stream()
                    .map(each -> each.getKey() + " "
                            + (each.getValue() == State.PREPARED
                                    ? first
                                    : each.getValue().word()) + (each.getValue().isFinal() ? "" : "?"))
                    .toList();
        }
    }

    private final Kind kind;

    /// The first final state that any database reached for each transfer. Used only to check
    /// atomicity.
    private final Map<String, State> outcomes = new HashMap<>();

    CommitModel(Kind kind) {
        this.kind = kind;
    }

    @Override
    public Layout layout() {
        List<Integer> coordinators = kind == Kind.REPLICATED ? REPLICAS : List.of(1);
        return new Layout(
                Stream.concat(coordinators.stream(), DATABASES.stream()).toList(),
                coordinators,
                "transfer",
                List.of(),
                3_000);
    }

    @Override
    public StageNode start(NodeContext context) {
        return DATABASES.contains(context.id()) ? new Database(context) : new Coordinator(context);
    }

    /// The coordinator, which writes each step to its log before it notifies the databases. The log
    /// is either on its own disk or replicated by Raft. With Raft, the next leader has the log too,
    /// and continues the transfers.
    private final class Coordinator implements StageNode {
        private final NodeContext node;
        private final @Nullable RaftReplica replica;
        private final Disk log;
        private final Map<String, StageRequest> clients = new HashMap<>();
        private final Map<String, Map<Integer, State>> answers = new HashMap<>();
        private final Map<String, Integer> drivenMillis = new HashMap<>();

        Coordinator(NodeContext node) {
            this.node = node;
            replica = kind == Kind.REPLICATED ? new RaftReplica(node, REPLICAS, this::applyEntry) : null;
            log = replica != null ? new Disk() : node.disk(Disk.class, Disk::new);
            // After a crash, a transfer without a decision is aborted, unless the databases may have committed it.
            log.transfers.replaceAll((_, state) ->
                    state == State.PREPARED ? State.ABORTED : state == State.PRECOMMITTED ? State.COMMITTED : state);
            node.every(
                    RESEND_MILLIS / 5,
                    () -> List.copyOf(log.transfers.keySet()).stream()
                            .filter(transfer -> node.nowMillis() - drivenMillis.getOrDefault(transfer, -RESEND_MILLIS)
                                    >= RESEND_MILLIS)
                            .forEach(this::drive));
        }

        @Override
        public void request(StageRequest request) {
            clients.put(request.name(), request);
            record(request.name(), State.PREPARED);
        }

        private void record(String transfer, State state) {
            if (replica != null) {
                replica.submit(transfer + " " + (state == State.PREPARED ? "begun" : state.word()));
            } else {
                apply(transfer, state);
            }
        }

        private void applyEntry(String entry) {
            String[] words = entry.replace("begun", "prepared").split(" ", -1);
            if (words.length == 2) {
                apply(words[0], State.valueOf(words[1].toUpperCase(Locale.ROOT)));
            }
        }

        /// Applies a state from the log to a transfer. Once the transfer is committed or aborted,
        /// later entries are ignored.
        private void apply(String transfer, State state) {
            if (log.transfers.getOrDefault(transfer, State.PREPARED).isFinal()) {
                return;
            }
            log.transfers.put(transfer, state);
            if (state.isFinal() && isActive()) {
                node.note("commit.decides." + state.word(), transfer);
            }
            StageRequest client = state.isFinal() ? clients.remove(transfer) : null;
            if (client != null) {
                node.complete(client, state.name());
            }
            if (!state.isFinal()) {
                giveUpLater(transfer, state);
            }
            drive(transfer);
        }

        private void giveUpLater(String transfer, State state) {
            node.after(VOTE_TIMEOUT_MILLIS, () -> {
                if (log.transfers.get(transfer) == state) {
                    if (isActive() && answers.containsKey(transfer)) {
                        record(transfer, state == State.PREPARED ? State.ABORTED : State.COMMITTED);
                    }
                    giveUpLater(transfer, state);
                }
            });
        }

        private boolean isActive() {
            return replica == null || replica.isLeader();
        }

        /// Sends the current step to the databases that have not confirmed it.
        private void drive(String transfer) {
            State state = log.transfers.get(transfer);
            if (state == null || !isActive()) {
                return;
            }
            drivenMillis.put(transfer, node.nowMillis());
            Map<Integer, State> known = answers.computeIfAbsent(transfer, _ -> new TreeMap<>());
            List<Integer> behind = DATABASES.stream()
                    .filter(each -> known.get(each) == null
                            || known.get(each).compareTo(state.isFinal() ? State.COMMITTED : state) < 0)
                    .toList();
            node.send(
                    behind,
                    switch (state) {
                        case PREPARED -> new Prepare(transfer);
                        case PRECOMMITTED -> new PreCommit(transfer);
                        case COMMITTED -> new Commit(transfer);
                        case ABORTED -> new Abort(transfer);
                    });
        }

        @Override
        public void receive(int from, StageMessage message) {
            if (message instanceof Reached(String transfer, State reached)) {
                Map<Integer, State> known = answers.computeIfAbsent(transfer, _ -> new TreeMap<>());
                State state = log.transfers.get(transfer);
                boolean isNew = known.put(from, reached) != reached;
                if (isNew
                        && state != null
                        && !state.isFinal()
                        && DATABASES.stream().allMatch(each -> known.get(each) == state)) {
                    record(
                            transfer,
                            kind == Kind.THREE_PHASE && state == State.PREPARED ? State.PRECOMMITTED : State.COMMITTED);
                }
            } else if (replica != null) {
                replica.receive(from, message);
            }
        }

        @Override
        public View view() {
            return replica != null ? replica.view("") : new View("coordinator", "", log.lines("begun"));
        }
    }

    private final class Database implements StageNode {
        private final NodeContext node;
        private final Disk disk;
        private final Map<String, Integer> lockedMillis = new HashMap<>();

        Database(NodeContext node) {
            this.node = node;
            disk = node.disk(Disk.class, Disk::new);
            disk.transfers.forEach(this::awaitNext);
        }

        @Override
        public void receive(int from, StageMessage message) {
            switch (message) {
                case Prepare(String transfer) -> obey(from, transfer, State.PREPARED);
                case PreCommit(String transfer) -> obey(from, transfer, State.PRECOMMITTED);
                case Commit(String transfer) -> obey(from, transfer, State.COMMITTED);
                case Abort(String transfer) -> obey(from, transfer, State.ABORTED);
                default -> throw new IllegalArgumentException(message.label());
            }
        }

        private void obey(int coordinator, String transfer, State wanted) {
            State state = disk.transfers.get(transfer);
            if (state == null || (!state.isFinal() && state.compareTo(wanted) < 0)) {
                enter(transfer, wanted);
                state = wanted;
            }
            node.send(coordinator, new Reached(transfer, state));
        }

        private void enter(String transfer, State state) {
            disk.transfers.put(transfer, state);
            awaitNext(transfer, state);
            node.note(
                    "commit." + state.word(),
                    transfer,
                    node.nowMillis() - lockedMillis.getOrDefault(transfer, node.nowMillis()));
            if (state.isFinal() && outcomes.computeIfAbsent(transfer, _ -> state) != state) {
                node.violation("atomicity", transfer);
            }
        }

        /// Starts a database's timeout for the coordinator's next message. In two-phase commit, a
        /// database that has voted must not decide alone, so it stays blocked. In three-phase
        /// commit it assumes a crash: it commits if it knows that all have voted yes, and aborts
        /// otherwise.
        private void awaitNext(String transfer, State state) {
            if (state.isFinal()) {
                return;
            }
            lockedMillis.putIfAbsent(transfer, node.nowMillis());
            node.after(DATABASE_TIMEOUT_MILLIS, () -> {
                if (disk.transfers.get(transfer) == state) {
                    node.note(kind == Kind.THREE_PHASE ? "commit.alone" : "commit.blocked", transfer);
                    if (kind == Kind.THREE_PHASE) {
                        enter(transfer, state == State.PRECOMMITTED ? State.COMMITTED : State.ABORTED);
                    }
                }
            });
        }

        @Override
        public View view() {
            return new View(
                    disk.transfers.values().stream().allMatch(State::isFinal) ? "database" : "locked",
                    "",
                    disk.lines("prepared"));
        }
    }
}
