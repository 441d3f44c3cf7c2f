package io.althing.bench.message;

import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingOperation.Acknowledge;
import io.althing.feature.messaging.state.MessagingOperation.Publish;
import io.althing.feature.messaging.state.MessagingOperation.RunDue;
import io.althing.feature.messaging.state.MessagingOperation.Take;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.MessagingResponse;
import io.althing.feature.messaging.state.MessagingResponse.Result;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.store.Store;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.engine.RocksDbDirectory;
import io.althing.store.module.StateMachineModules;
import io.althing.testkit.process.FileTrees;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Implements `./althing bench --messages`. It applies requests of producers and consumers directly
/// to one store, without network and journal, and measures the CPU time of the applying thread.
/// Unlike throughput, that time is nearly the same on a busy machine.
public final class MessageCost implements AutoCloseable {
    private static final String TOPIC = "orders";
    private static final String GROUP = "mail";
    private static final int BYTES = 1_024;
    private static final int SINGLE = 20_000;
    private static final int TOGETHER = 100;
    private static final int BATCH = 500;
    private static final int DELAYED = 1_000_000;
    private static final int SPREAD_MILLIS = 1_000;
    private static final int EXPIRES_MILLIS = 300_000;
    private static final double MILLI = 1e6;

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final Store store;
    private long nowMillis = 1_000_000;
    private long index;

    private long sumNanos;
    private long maxNanos;

    private MessageCost(Path folder) {
        this.store = Store.open(
                new RocksDbDirectory(folder.resolve("store")).open(), StateMachineModules.of(MessagingModule.MACHINE));
        apply(new MessagingOperation.SaveTopic(Topic.of(TOPIC, TopicType.ANY), true));
    }

    public static void measure(Consumer<String> out) throws IOException {
        Path folder = Files.createTempDirectory("althing-messages");
        try (MessageCost cost = new MessageCost(folder)) {
            cost.single();
            out.accept(cost.line("send, deliver and acknowledge, one at a time", SINGLE, cost.single()));
            cost.together();
            out.accept(cost.line("100 requests in each log entry", SINGLE, cost.together()));
            out.accept(cost.line("send delayed messages", DELAYED, cost.delay()));
            out.accept(cost.line("when their time has come", DELAYED, cost.runDue()));
            out.accept(cost.line("deliver and acknowledge them", DELAYED, cost.consume()));
        } finally {
            FileTrees.delete(folder);
        }
    }

    private String line(String what, int messages, int requests) {
        String line = String.format(
                Locale.ROOT,
                "%-46s %,9d messages in %,7d requests: %6.1f µs of CPU for each message, at most %.0f ms for a request",
                what,
                messages,
                requests,
                sumNanos / 1e3 / messages,
                maxNanos / MILLI);
        sumNanos = 0;
        maxNanos = 0;
        return line;
    }

    private Result apply(MessagingOperation operation) {
        return apply(List.of(operation)).getFirst();
    }

    /// Applies one log entry with a request for each operation.
    private List<Result> apply(List<? extends MessagingOperation> operations) {
        List<Command> commands = operations.stream()
                .<Command>map(each -> MessagingModule.MACHINE.command(MessagingRequest.of(each)))
                .toList();
        long from = threads.getCurrentThreadCpuTime();
        List<CommandResult> results = store.apply(1, ++index, nowMillis, commands);
        store.publish();
        long nanos = threads.getCurrentThreadCpuTime() - from;
        sumNanos += nanos;
        maxNanos = Math.max(maxNanos, nanos);
        return results.stream().map(MessageCost::result).toList();
    }

    private static Result result(CommandResult result) {
        if (result instanceof CommandResult.ModuleResult module
                && module.response() instanceof MessagingResponse done) {
            return done.results().getFirst();
        }
        throw new IllegalStateException("refused: " + result);
    }

    private Publish publish(int count, int bytes, long deliverAtMillis) {
        Message message = new Message(
                "", "", "", List.of(), Collections.emptySortedMap(), Bytes.wrap(new byte[bytes]), nowMillis);
        return new Publish(TOPIC, Collections.nCopies(count, message), "", 0, deliverAtMillis);
    }

    private @Nullable Delivery take(int count) {
        Take take = new Take(TOPIC, GROUP, "", count, 1 << 20, EXPIRES_MILLIS, false, 0, false);
        return ((MessagingResponse.Taken) apply(take)).delivery();
    }

    private static Acknowledge acknowledge(Delivery delivery) {
        return new Acknowledge(
                TOPIC, GROUP, delivery.messages().stream().map(delivery::handle).toList());
    }

    /// Publishes, delivers and acknowledges one message at a time. Returns the number of requests,
    /// as the following methods do.
    private int single() {
        sumNanos = 0;
        maxNanos = 0;
        for (int i = 0; i < SINGLE; i++) {
            nowMillis++;
            apply(publish(1, BYTES, 0));
            Delivery delivery = take(1);
            if (delivery != null) {
                apply(acknowledge(delivery));
            }
        }
        return 3 * SINGLE;
    }

    /// Applies 100 requests in each log entry. Each producer publishes one message, and a consumer
    /// takes all of them and acknowledges each separately.
    private int together() {
        sumNanos = 0;
        maxNanos = 0;
        for (int i = 0; i < SINGLE / TOGETHER; i++) {
            nowMillis++;
            apply(Collections.nCopies(TOGETHER, publish(1, BYTES, 0)));
            Delivery delivery = take(TOGETHER);
            if (delivery != null) {
                apply(delivery.messages().stream()
                        .map(each -> new Acknowledge(TOPIC, GROUP, List.of(delivery.handle(each))))
                        .toList());
            }
        }
        return 2 * SINGLE + SINGLE / TOGETHER;
    }

    private int delay() {
        long dueMillis = nowMillis + SPREAD_MILLIS;
        for (int i = 0; i < DELAYED / BATCH; i++) {
            apply(publish(BATCH, Long.BYTES, dueMillis + i * 7L % SPREAD_MILLIS));
        }
        return DELAYED / BATCH;
    }

    private int runDue() {
        nowMillis += 2 * SPREAD_MILLIS;
        int requests = 0;
        while (new MessagingReader(store.keys(MessagingModule.NUMBER)).nextDueMillis() <= nowMillis) {
            apply(new RunDue());
            requests++;
        }
        return requests;
    }

    private int consume() {
        int requests = 1;
        for (Delivery delivery = take(BATCH); delivery != null; delivery = take(BATCH)) {
            apply(acknowledge(delivery));
            requests += 2;
        }
        return requests;
    }

    @Override
    public void close() {
        store.close();
    }
}
