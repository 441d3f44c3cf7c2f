package io.althing.lab.stage;

import io.althing.store.data.Limit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Simulates one run of a [StageModel] in virtual time, millisecond by millisecond, and records
/// what happens.
public final class Stage {
    /// The length of each run, in virtual milliseconds.
    public static final int MILLIS = 20_000;

    public static final int CLOCK_JUMP_MILLIS = 10_000;

    @Limit(
            of = "steps of nodes in one run of a model in the console's Lab",
            per = Limit.Per.REQUEST,
            beyond = "the run ends early, and says so")
    private static final int STEPS_MAX = 600_000;

    /// The number of recorded messages, node states and events at which a run ends early. Together
    /// with the limit on user actions, it bounds the size of a recording.
    private static final int SHOWN_MAX = 12_000;

    private static final int GRID_MILLIS = 50;

    private record Task(int at, long number, Runnable task) {}

    private final StageModel model;
    private final StageRecording recording;
    private final LabNetwork<StageMessage> network;
    private final Map<Integer, NodeContext> nodes = new LinkedHashMap<>();
    private final Map<Integer, StageRecording.Look> looks = new HashMap<>();
    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingInt(Task::at).thenComparingLong(Task::number));
    private final RequestHistory history = new RequestHistory();
    private int nowMillis;
    private long taskNumber;
    private int steps;
    private int lastRoundStep = -1;
    private int messages;
    private int rounds;
    private int background;

    private Stage(StageModel model, long seed) {
        this.model = model;
        recording = new StageRecording(
                model.layout(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>());
        var random = new SplittableRandom(seed);
        network = new LabNetwork<>(random.split());
        model.nodes().forEach(id -> nodes.put(id, new NodeContext(this, id, random.split())));
    }

    /// Runs a model from start to end with the given moves (user actions such as crashes), and
    /// returns the recording. Adding a move does not change the events before the time of that
    /// move.
    public static StageRecording play(StageModel model, long seed, List<StageMove> moves) {
        var stage = new Stage(model, seed);
        stage.nodes.values().forEach(stage::start);
        moves.forEach(move -> stage.after(move.at(), () -> stage.move(move)));
        while (stage.nowMillis <= MILLIS && stage.isWithinLimits()) {
            stage.step();
        }
        if (!stage.isWithinLimits()) {
            stage.note(0, "stage.limit");
        }
        return stage.recording;
    }

    private boolean isWithinLimits() {
        return steps < STEPS_MAX
                && recording.messages().size()
                                + recording.views().size()
                                + recording.notes().size()
                        < SHOWN_MAX;
    }

    private void step() {
        int sentBefore = messages + background;
        for (var sent = network.next(nowMillis); sent != null; sent = network.next(nowMillis)) {
            deliver(sent.from(), sent.to(), sent.message());
        }
        while (!tasks.isEmpty() && tasks.peek().at <= nowMillis && isWithinLimits()) {
            tasks.remove().task.run();
        }
        boolean hasGrid = nodes.size() > recording.layout().nodes().size();
        if (hasGrid ? nowMillis % GRID_MILLIS == 0 : messages + background > sentBefore) {
            recording.tallies().add(new StageRecording.Tally(nowMillis, messages, rounds, background));
            String cells = model.grid();
            if (hasGrid
                    && (recording.grids().isEmpty()
                            || !recording.grids().getLast().cells().equals(cells))) {
                recording.grids().add(new StageRecording.Grid(nowMillis, cells));
            }
        }
        nowMillis++;
    }

    private void deliver(int from, int to, StageMessage message) {
        NodeContext node = nodes.get(to);
        if (node != null) {
            run(node, process -> process.receive(from, message));
        }
    }

    private void move(StageMove move) {
        NodeContext node = nodes.get(move.a());
        if (node == null || !isShown(move.a())) {
            return;
        }
        model.moved(move);
        switch (move.action()) {
            case CRASH -> {
                node.process = null;
                node.isPaused = false;
                node.deferred.clear();
            }
            case START -> start(node);
            case PAUSE -> node.isPaused = node.process != null;
            case RESUME -> {
                node.isPaused = false;
                while (!node.deferred.isEmpty()) {
                    node.deferred.remove().run();
                }
            }
            case JUMP -> node.clockErrorMillis += CLOCK_JUMP_MILLIS;
            case CUT, JOIN -> network.cut(move.a(), move.b(), move.action() == StageMove.Action.CUT);
            case SLOW, FAST -> network.slow(move.a(), move.b(), move.action() == StageMove.Action.SLOW);
            case WRITE, READ -> request(node, move.action() == StageMove.Action.WRITE);
        }
        look(node);
    }

    private void start(NodeContext node) {
        if (node.process == null) {
            node.starts++;
            node.process = model.start(node);
            look(node);
        }
    }

    private void request(NodeContext node, boolean isWrite) {
        StageModel.Layout layout = recording.layout();
        // Number the request even if this model does not support it, so that two models give each request the same
        // name.
        StageRequest request = history.begin(isWrite, node.id(), nowMillis);
        if (!(isWrite ? layout.writers() : layout.readers()).contains(node.id())) {
            note(node.id(), "request.unsupported", request.name());
            return;
        }
        note(node.id(), isWrite ? "request." + layout.write() : "request.read", request.name());
        after(layout.patienceMillis(), () -> {
            if (history.close(request)) {
                note(node.id(), "request.timeout", request.name());
            }
        });
        run(node, process -> process.request(request));
    }

    void complete(StageRequest request, String result) {
        if (history.close(request)) {
            note(request.node(), "request.done", request.name(), result, history.succeed(request, nowMillis));
            if (!request.isWrite()) {
                history.check(
                        request,
                        result,
                        nowMillis,
                        (invariant, newer) -> note(request.node(), "violation." + invariant, result, newer));
            }
        }
    }

    /// Runs one step of a node's process. If the node is paused, the step is deferred until it
    /// resumes. If the node is down, the step is dropped.
    void run(NodeContext node, Consumer<StageNode> step) {
        StageNode process = node.process;
        if (node.isPaused) {
            node.deferred.add(() -> run(node, step));
        } else if (process != null) {
            steps++;
            step.accept(process);
            look(node);
        }
    }

    private void look(NodeContext node) {
        if (!isShown(node.id())) {
            return;
        }
        StageRecording.Look last = looks.get(node.id());
        StageNode process = node.process;
        String status = process == null ? "down" : node.isPaused ? "paused" : "up";
        StageNode.View view =
                process != null ? process.view() : Objects.requireNonNull(last).view();
        if (last == null || !last.status().equals(status) || !last.view().equals(view)) {
            var look = new StageRecording.Look(nowMillis, node.id(), status, view);
            looks.put(node.id(), look);
            recording.views().add(look);
        }
    }

    private boolean isShown(int node) {
        return recording.layout().nodes().contains(node);
    }

    /// Sends a message, and counts and records it. A message to the sender itself arrives without
    /// delay, and is not counted.
    void send(NodeContext sender, int to, StageMessage message) {
        int from = sender.id();
        if (to == from) {
            sender.after(0, () -> deliver(from, to, message));
            return;
        }
        boolean isBackground = message instanceof StageMessage.Background;
        background += isBackground ? 1 : 0;
        messages += isBackground ? 0 : 1;
        if (message instanceof StageMessage.Round && lastRoundStep != steps) {
            lastRoundStep = steps;
            rounds++;
        }
        var sent = network.send(from, to, message, nowMillis);
        if (isShown(from) && isShown(to)) {
            String kind = isBackground ? "background" : message instanceof StageMessage.Round ? "round" : "reply";
            recording
                    .messages()
                    .add(new StageRecording.Flight(
                            from, to, nowMillis, sent.arrivesMillis(), sent.isLost(), kind, message.label()));
        }
    }

    int nowMillis() {
        return nowMillis;
    }

    void after(int millis, Runnable task) {
        tasks.add(new Task(nowMillis + millis, ++taskNumber, task));
    }

    void note(int node, String text, Object... values) {
        recording
                .notes()
                .add(new StageRecording.Note(
                        nowMillis,
                        node,
                        text,
                        Stream.of(values).map(String::valueOf).toList()));
    }
}
