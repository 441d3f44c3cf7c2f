package io.althing.client.suite;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.Relay;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A running driver of one SDK, with its own proxy to each member. One thread at a time may use it.
///
/// In commands and expected events, `@` stands for [#name()]. So all drivers can run a scenario in
/// one cluster at the same time. Names of handles begin with it too, which hides late
/// events of earlier scenarios.
final class Driver implements AutoCloseable {
    static final Duration LIMIT = Duration.ofSeconds(Long.getLong("suite.seconds", 120));

    private final Sdk sdk;
    private final ChildProgram program;
    private final Path log;
    private final List<URI> members;
    private final List<Relay> relays = new ArrayList<>();
    private final Queue<String> lines = new ConcurrentLinkedQueue<>();
    private BlockingQueue<String> responses;
    private Process process;
    private String name = "";
    private boolean isConnected;

    /// The size of the log at the start of the scenario.
    private long logStartBytes;

    Driver(Sdk sdk, ChildProgram program, List<URI> members) throws IOException {
        this.sdk = sdk;
        this.log = sdk.createLog();
        this.program = program.errorsTo(log);
        this.members = members;
        for (URI member : members) {
            relays.add(new Relay(member));
        }
        start();
    }

    private void start() throws IOException {
        var queue = new LinkedBlockingQueue<String>();
        responses = queue;
        isConnected = false;
        process = program.startPiped();
        var output = process.inputReader(StandardCharsets.UTF_8);
        Thread.ofPlatform().daemon().start(() -> {
            try (output) {
                output.lines().map(String::strip).forEach(line -> {
                    lines.add(line);
                    if (!line.startsWith("event ")) {
                        queue.add(line);
                    }
                });
            } catch (IOException | UncheckedIOException _) {
                // The driver was killed.
            }
            queue.add("the driver has ended");
        });
    }

    /// Begins a scenario, and forgets the earlier events and lines of the log.
    void begin(String scenario) {
        name = sdk + "-" + scenario;
        lines.clear();
        logStartBytes = log.toFile().length();
    }

    /// Returns the name that this driver uses for keys, topics and all else in the current scenario.
    String name() {
        return name;
    }

    /// Replaces the client by one that knows these members, in this order.
    void connect(IntStream indexes, String options) {
        disconnect();
        String urls = indexes.mapToObj(i ->
                        relays.get(i).endpoint().replace("http", members.get(i).getScheme()))
                .collect(Collectors.joining(","));
        call("connect " + urls + " " + options);
        isConnected = true;
    }

    void disconnect() {
        if (isConnected) {
            isConnected = false;
            call("close");
        }
    }

    /// Sends a command without waiting for its response.
    void send(String command) {
        // A URL can contain the sign too, but not after a space.
        String line = command.replace(" @", " " + name);
        lines.add("> " + line);
        try {
            process.outputWriter(StandardCharsets.UTF_8)
                    .append(line)
                    .append('\n')
                    .flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String response() {
        try {
            String line = responses.poll(LIMIT.toSeconds(), TimeUnit.SECONDS);
            assertThat(line).as("the response").isNotNull();
            return line;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /// Returns whether the response to the last command has arrived.
    boolean hasResponse() {
        return !responses.isEmpty();
    }

    /// Waits for the response to the last command, which must succeed, and returns its result.
    String result() {
        String line = response();
        assertThat(line).startsWith("ok");
        return line.substring(2).strip();
    }

    /// Executes a command that must succeed, and returns its result.
    String call(String command) {
        send(command);
        return result();
    }

    long number(String command) {
        return Long.parseLong(call(command));
    }

    /// Executes a command that may fail, and returns the whole response.
    String attempt(String command) {
        send(command);
        return response();
    }

    /// Executes a command, and breaks all connections as soon as the effect is visible. The effect
    /// is checked before any bytes reach the client, so the response to its request is always lost.
    String loseResponse(String command, BooleanSupplier hasEffect) {
        var isLost = new AtomicBoolean();
        Runnable check = () -> {
            synchronized (relays) {
                if (!isLost.get() && hasEffect.getAsBoolean()) {
                    IntStream.range(0, relays.size()).forEach(i -> relays.get(i).moveTo(members.get(i)));
                    isLost.set(true);
                }
            }
        };
        relays.forEach(each -> each.beforeResponses(check));
        try {
            String response = attempt(command);
            await("the response is lost", isLost::get);
            return response;
        } finally {
            relays.forEach(each -> each.beforeResponses(() -> {}));
        }
    }

    /// Runs an action while the client reaches no member.
    void whileCutOff(Runnable action) throws IOException {
        whileCut(relays, action);
    }

    private static void whileCut(List<Relay> relays, Runnable action) throws IOException {
        for (Relay each : relays) {
            each.cut();
        }
        try {
            action.run();
        } finally {
            for (Relay each : relays) {
                each.restore();
            }
        }
    }

    /// Makes the client use this member, by refusing its connections to the others for one request.
    void steerTo(int member) throws IOException {
        var others = new ArrayList<>(relays);
        others.remove(member);
        whileCut(others, () -> call("get @"));
    }

    /// Returns the events of a handle so far, with `@` in place of the name.
    List<String> events(String handle) {
        String prefix = "event " + handle.replace("@", name) + " ";
        return lines.stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()).replace(name, "@"))
                .toList();
    }

    /// Waits until all events that the driver has printed so far have arrived. The cluster can show
    /// the effect of a callback before its event has been read.
    void awaitEarlierEvents() {
        call("exits");
    }

    /// Waits for an event that matches a regular expression.
    void awaitEvent(String handle, String pattern) {
        await("the event " + pattern, () -> events(handle).stream().anyMatch(each -> each.matches(pattern)));
    }

    /// Waits until this is the latest event of the handle.
    void awaitState(String handle, String event) {
        await("the state " + event, () -> events(handle).reversed().indexOf(event) == 0);
    }

    /// Returns the file that receives the driver's standard error.
    Path log() {
        return log;
    }

    /// Returns the lines with this text that the driver has logged in this scenario.
    List<String> logged(String text) {
        try (var input = Files.newInputStream(log)) {
            input.skipNBytes(logStartBytes);
            return new String(input.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.contains(text))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void awaitLog(String text) {
        await("the log has '" + text + "'", () -> !logged(text).isEmpty());
    }

    boolean isAlive() {
        return process.isAlive();
    }

    static void await(String what, BooleanSupplier condition) {
        Polling.await(what, LIMIT, condition);
    }

    void signal(String signal) throws IOException {
        ChildProgram.signal(process.pid(), signal);
    }

    /// See [Sdk#crashesAt].
    boolean crashesAt(Scenario.Stop stop) {
        return sdk.crashesAt(stop);
    }

    /// Kills the driver with SIGKILL, and starts it again without a client.
    void restart() throws IOException {
        ChildProgram.kill(process);
        start();
    }

    /// Returns the name and the last commands, responses and events.
    @Override
    public String toString() {
        var all = List.copyOf(lines);
        return name + " after " + all.subList(Math.max(0, all.size() - 8), all.size());
    }

    @Override
    public void close() throws IOException {
        ChildProgram.kill(process);
        for (Relay each : relays) {
            each.close();
        }
    }
}
