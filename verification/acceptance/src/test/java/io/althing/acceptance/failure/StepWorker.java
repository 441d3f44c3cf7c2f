package io.althing.acceptance.failure;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.keys.KeyTransaction;
import io.althing.client.keys.TransactOptions;
import io.althing.client.messaging.ConsumerOptions;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.ReceivedMessage;
import io.althing.client.transaction.Branch;
import io.althing.client.transaction.Saga;
import io.althing.client.transaction.Target;
import io.althing.client.transaction.TransactionOptions;
import io.althing.testkit.Relay;
import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A consumer process of [StepChaosTest]. The tag of an order names a fault that hits the first
/// handler of this order after it has done its work, and before its commit.
final class StepWorker {
    static final String GROUP = "billing";
    static final int ACCOUNTS = 5;

    private final Path folder;
    private final List<URI> members;
    private final List<Relay> relays = new ArrayList<>();

    private StepWorker(Path folder, List<URI> members) throws IOException {
        this.folder = folder;
        this.members = members;
        for (URI member : members) {
            relays.add(new Relay(member));
        }
    }

    /// @param arguments a folder for the faults that have happened, and the addresses of the members
    public static void main(String[] arguments) throws IOException, InterruptedException {
        var worker = new StepWorker(
                Path.of(arguments[0]),
                Stream.of(arguments).skip(1).map(URI::create).toList());
        var options = ConsumerOptions.of(GROUP).concurrency(2).processingTime(Duration.ofSeconds(3));
        Althing.connect(
                        worker.relays.stream().map(Relay::endpoint).toList(),
                        AlthingOptions.defaults().lazily())
                .process("orders", options, TransactOptions.defaults(), worker::handle);
        new CountDownLatch(1).await();
    }

    private void handle(ReceivedMessage message, KeyTransaction step) throws IOException {
        int order = Integer.parseInt(message.text());
        // Each attempt has its own name, so that only the acknowledgement can prevent a second effect.
        String attempt = order + "-" + UUID.randomUUID();
        add(step, "bank/" + order % ACCOUNTS, -order);
        add(step, "bank/" + (order + 1) % ACCOUNTS, order);
        add(step, "processed/" + order, 1);
        step.publish("invoices", NewMessage.of(attempt));
        step.start(
                Saga.of(attempt).step(Branch.of("ship", Target.worker("warehouse", "ship"))),
                TransactionOptions.of("shop").timeout(Duration.ofHours(1)));
        if (!message.tag().isEmpty()
                && folder.resolve(message.tag() + "-" + order).toFile().createNewFile()) {
            switch (message.tag()) {
                case "kill" -> ChildProgram.signal(ProcessHandle.current().pid(), "KILL");
                case "pause" -> ChildProgram.signal(ProcessHandle.current().pid(), "STOP");
                default -> cutConnectionsDuringTheCommit(order);
            }
        }
    }

    private void cutConnectionsDuringTheCommit(int order) {
        CompletableFuture.delayedExecutor(1 + order % 9, TimeUnit.MILLISECONDS)
                .execute(() -> IntStream.range(0, relays.size())
                        .forEach(i -> relays.get(i).moveTo(members.get(i))));
    }

    private static void add(KeyTransaction step, String key, long amount) {
        long value =
                step.get(key).map(each -> Long.parseLong(each.value().utf8())).orElse(0L);
        step.put(key, Long.toString(value + amount));
    }
}
