package io.althing.chaos.message;

import io.althing.chaos.cluster.ChaosCluster;
import io.althing.chaos.load.AvailabilityProbe;
import io.althing.chaos.load.ClientHistory;
import io.althing.chaos.load.ClientLoad;
import io.althing.chaos.load.Statistic;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.kv.Get;
import io.althing.client.kv.KeyValue;
import io.althing.client.messaging.GroupSettings;
import io.althing.client.messaging.TopicSettings;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A load that produces and consumes the messages of one topic through the SDK.
public final class TopicLoad implements ClientLoad {
    private static final String TOPIC = "orders";
    private static final int QUEUES = 2;
    private static final int KEYS_OF_PAGE = 1_000;

    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final AvailabilityProbe availabilityProbe;
    private final Althing althing;
    private final MessageProducers producers;
    private final MessageConsumers consumers;
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong unknown = new AtomicLong();
    private final AtomicLong again = new AtomicLong();
    private long firstNumber;
    private @Nullable UnexpiredData unexpired;

    public TopicLoad(ChaosCluster chaosCluster, AvailabilityProbe availabilityProbe, long seed) {
        this.availabilityProbe = availabilityProbe;
        this.althing = Althing.connect(
                chaosCluster.endpoints(), AlthingOptions.defaults().lazily());
        this.producers = new MessageProducers(althing, althing.topic(TOPIC), new SplittableRandom(seed));
        this.consumers = new MessageConsumers(althing.topic(TOPIC));
    }

    @Override
    public void start() {
        availabilityProbe.start();
        Polling.await("the topic is created", LIMIT, this::isSetUp);
        unexpired = UnexpiredData.create(althing, "unexpired");
        consumers.start();
        producers.start();
    }

    /// Tries to create the topic and the ordered group, and returns whether that succeeded. A new
    /// cluster may reject this for a moment.
    private boolean isSetUp() {
        return althing.messagingAdmin()
                .create(TopicSettings.of(TOPIC).queues(QUEUES))
                .future()
                .thenCompose(_ -> althing.messagingAdmin()
                        .create(GroupSettings.of(MessageConsumers.ORDERED).ordered())
                        .future())
                .handle((_, failure) -> failure == null)
                .join();
    }

    @Override
    public void resume() {
        unexpired = UnexpiredData.create(althing, "unexpired");
        availabilityProbe.start();
        producers.start();
    }

    @Override
    public ClientHistory quiesce() {
        producers.stop();
        availabilityProbe.stopAndForget();
        // A timeout is not an error here, because the check of the history names the missing messages.
        Polling.isTrueWithin(LIMIT, () -> history(Set.of()).isComplete() && isNothingLeft());
        MessageHistory messageHistory = history(keys());
        if (unexpired != null) {
            unexpired.check();
            unexpired = null;
        }
        for (PublishedMessage message : messageHistory.sent().values()) {
            (message.isAcknowledged() ? acknowledged : unknown).incrementAndGet();
        }
        again.addAndGet(messageHistory.receipts().stream()
                .filter(each -> each.attempt() > 1)
                .count());
        firstNumber = producers.forget();
        consumers.forget();
        return messageHistory;
    }

    private MessageHistory history(Set<String> keys) {
        // Ignore messages of an earlier history. A message whose producer got no response can arrive after the
        // pause.
        List<ProcessedMessage> received = consumers.all().stream()
                .filter(each -> each.number() >= firstNumber)
                .toList();
        return new MessageHistory(producers.all(), received, MessageConsumers.GROUPS, MessageConsumers.ORDERED, keys);
    }

    private boolean isNothingLeft() {
        return althing.messagingAdmin()
                .topic(TOPIC)
                .future()
                .thenApply(topic -> topic.groups().stream()
                        .allMatch(each -> each.waiting() + each.delivered() + each.retries() + each.blocked() == 0))
                .exceptionally(_ -> false)
                .join();
    }

    private Set<String> keys() {
        try (Stream<KeyValue> found =
                althing.kv().pages(Get.prefix(PublishedMessage.KEYS).keysOnly(), KEYS_OF_PAGE)) {
            return found.map(each -> each.key().toString()).collect(Collectors.toSet());
        }
    }

    @Override
    public List<Statistic> figures() {
        return List.of(
                Statistic.of("messages acknowledged", acknowledged.get()),
                Statistic.of("messages without a response", unknown.get()),
                Statistic.of("deliveries after the first", again.get()));
    }

    @Override
    public void close() {
        consumers.close();
        althing.close();
    }
}
