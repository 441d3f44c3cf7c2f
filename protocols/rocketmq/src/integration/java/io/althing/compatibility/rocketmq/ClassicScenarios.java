package io.althing.compatibility.rocketmq;

import static io.althing.compatibility.rocketmq.ClassicClients.bodies;
import static io.althing.compatibility.rocketmq.ClassicClients.body;
import static io.althing.compatibility.rocketmq.ClassicClients.listen;
import static io.althing.compatibility.rocketmq.ClassicClients.message;
import static io.althing.compatibility.rocketmq.ClassicClients.take;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.testkit.process.Polling;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/// What applications do with the classic client for Java. Each version of the client runs the methods with a
/// class loader of its own, so they use only what the oldest one has.
public final class ClassicScenarios implements AutoCloseable {
    private static final Duration LONG = Duration.ofSeconds(90);

    private final ClassicClients clients;

    /// Of the topic, and of the group.
    private final String name;

    public ClassicScenarios(String nameServers, String name) {
        this.clients = new ClassicClients(nameServers);
        this.name = name;
    }

    public void aTopicIsCreatedByItsFirstMessageWhichArrivesWithAllItsParts() throws Exception {
        var sent = new Message(name, "paid", "order-1 shop-2", 7, "hello".getBytes(StandardCharsets.UTF_8), true);
        sent.putUserProperty("région", "欧洲");
        var result = clients.producer(name + "-other", 1).send(sent);

        MessageExt received = take(clients.listen(name, name, "*"), 1).getFirst();

        assertThat(List.of(body(received), received.getTags(), received.getKeys(), received.getUserProperty("région")))
                .containsExactly("hello", "paid", "order-1 shop-2", "欧洲");
        assertThat(received.getFlag()).isEqualTo(7);
        assertThat(received.getMsgId()).isEqualTo(result.getMsgId());
        assertThat(received.getQueueId()).isEqualTo(result.getMessageQueue().getQueueId());
    }

    public void batchesAndBodiesOfFourMebibytesArrive() throws Exception {
        var producer = clients.producer(name, 1);
        byte[] large = new byte[4 << 20];
        new Random(1).nextBytes(large);
        producer.send(List.of(message(name, "a"), message(name, "b"), message(name, "c")));
        producer.send(new Message(name, large));
        producer.setMaxMessageSize(8 << 20);
        assertThatThrownBy(() -> producer.send(new Message(name, new byte[large.length + 1])))
                .hasStackTraceContaining("can have 4194304 bytes");

        var received = new ArrayList<>(take(clients.listen(name, name, "*"), 4));

        received.sort(Comparator.comparing(MessageExt::getQueueOffset));
        assertThat(Arrays.equals(received.removeLast().getBody(), large)).isTrue();
        assertThat(received).extracting(ClassicClients::body).containsExactly("a", "b", "c");
    }

    public void filtersSelectByTagAndByCondition() throws Exception {
        var producer = clients.producer(name, 1);
        for (int price = 0; price < 6; price++) {
            var sent = message(name, "order-" + price);
            sent.setTags("tag" + price % 3);
            sent.putUserProperty("price", Integer.toString(price));
            producer.send(sent);
        }
        var bySql = clients.consumer(name + "-sql");
        bySql.subscribe(name, MessageSelector.bySql("price > 2 AND TAGS <> 'tag1'"));
        var invalid = clients.consumer(name + "-invalid");
        invalid.subscribe(name, MessageSelector.bySql("price >"));

        assertThat(bodies(clients.listen(name, name, "tag0 || tag2"), 4))
                .containsExactlyInAnyOrder("order-0", "order-2", "order-3", "order-5");
        assertThat(bodies(listen(bySql), 2)).containsExactlyInAnyOrder("order-3", "order-5");
        assertThatThrownBy(() -> listen(invalid)).hasMessageContaining("the filter cannot be used");
    }

    public void aDelayedMessageArrivesAfterItsLevel() throws Exception {
        var producer = clients.producer(name, 1);
        var sent = message(name, "later");
        sent.setDelayTimeLevel(1);
        producer.send(sent);

        MessageExt received = take(clients.listen(name, name, "*"), 1).getFirst();

        assertThat(received.getStoreTimestamp() - received.getBornTimestamp()).isGreaterThan(900);
        assertThat(received.getDelayTimeLevel()).isEqualTo(1);
    }

    public void delayedMessagesReachAnOrderlyConsumerInOrderFromTheirQueue() throws Exception {
        var producer = clients.producer(name, 4);
        var expected = new ArrayList<String>();
        for (int number = 0; number < 12; number++) {
            var sent = message(name, Integer.toString(number));
            sent.setDelayTimeLevel(1);
            var result = producer.send(sent, (queues, _, _) -> queues.get(2), "");
            assertThat(result.getMessageQueue().getQueueId()).isEqualTo(2);
            expected.add(number + " from queue 2");
        }
        var received = new LinkedBlockingQueue<String>();
        var consumer = clients.consumer(name);
        consumer.subscribe(name, "*");
        consumer.registerMessageListener((MessageListenerOrderly) (messages, _) -> {
            messages.forEach(each -> received.add(withQueue(each)));
            return ConsumeOrderlyStatus.SUCCESS;
        });
        consumer.start();

        assertThat(take(received, 12)).isEqualTo(expected);
    }

    public void committedMessagesArriveFromTheQueuesThatTheirResultsNamed() throws Exception {
        clients.producer(name, 4);
        var producer = transactionProducer();
        var expected = new ArrayList<String>();
        for (int number = 0; number < 8; number++) {
            var result = producer.sendMessageInTransaction(
                    message(name, number + " commit"), LocalTransactionState.COMMIT_MESSAGE);
            expected.add(
                    number + " commit from queue " + result.getMessageQueue().getQueueId());
        }

        assertThat(take(clients.listen(name, name, "*"), 8))
                .map(ClassicScenarios::withQueue)
                .containsExactlyInAnyOrderElementsOf(expected);
    }

    public void theBrokersOfAllMembersShareTheQueuesAndConsumersSeeThemOnce() throws Exception {
        var producer = clients.producer(name, 2);
        var queues = producer.fetchPublishMessageQueues(name);
        assertThat(queues).map(each -> each.getQueueId()).containsExactly(0, 1, 0, 1, 0, 1);
        for (int i = 0; i < queues.size(); i++) {
            assertThat(producer.send(message(name, "order"), queues.get(i)).getQueueOffset())
                    .isEqualTo(i / 2);
        }
        var consumer = clients.consumer(name);
        consumer.subscribe(name, "*");

        assertThat(take(listen(consumer), 6))
                .map(each -> each.getQueueId() + "@" + each.getQueueOffset())
                .doesNotHaveDuplicates();
        assertThat(queuesOf(consumer, name)).isEqualTo(2);
    }

    private static String withQueue(MessageExt message) {
        return body(message) + " from queue " + message.getQueueId();
    }

    public void aMessageThatFailsIsRetriedAndThenIsADeadLetter() throws Exception {
        var producer = clients.producer(name, 2);
        String id = producer.send(message(name, "poison")).getMsgId();
        var attempts = new LinkedBlockingQueue<String>();
        var consumer = clients.consumer(name);
        consumer.setMaxReconsumeTimes(2);
        consumer.subscribe(name, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            messages.forEach(each -> attempts.add(each.getTopic() + " " + each.getReconsumeTimes()));
            context.setDelayLevelWhenNextConsume(1);
            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
        });
        consumer.start();

        assertThat(take(attempts, 3)).containsExactly(name + " 0", name + " 1", name + " 2");
        MessageExt dead =
                take(clients.listen(name + "-dead", "%DLQ%" + name, "*"), 1).getFirst();
        assertThat(List.of(body(dead), dead.getMsgId(), dead.getProperty("RETRY_TOPIC")))
                .containsExactly("poison", id, name);
        assertThat(attempts).isEmpty();
    }

    public void anOrderlyConsumerKeepsTheOrderOfChosenQueuesAndGivesUpAfterItsRetries() throws Exception {
        var producer = clients.producer(name, 3);
        for (int number = 0; number < 30; number++) {
            producer.send(
                    message(name, Integer.toString(number)), (queues, _, key) -> queues.get((int) key), number % 3);
        }
        var received = new LinkedBlockingQueue<MessageExt>();
        var consumer = clients.consumer(name);
        consumer.setMaxReconsumeTimes(1);
        consumer.setSuspendCurrentQueueTimeMillis(10);
        consumer.subscribe(name, "*");
        consumer.registerMessageListener((MessageListenerOrderly)
                (messages, _) -> !body(messages.getFirst()).equals("4") && received.addAll(messages)
                        ? ConsumeOrderlyStatus.SUCCESS
                        : ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT);
        consumer.start();

        var byQueue = take(received, 29).stream()
                .collect(Collectors.groupingBy(
                        MessageExt::getQueueId,
                        Collectors.mapping(each -> Integer.valueOf(body(each)), Collectors.toList())));

        assertThat(byQueue)
                .hasSize(3)
                .allSatisfy((queue, numbers) -> assertThat(numbers).isSorted().allMatch(number -> number % 3 == queue));
        assertThat(bodies(clients.listen(name + "-dead", "%DLQ%" + name, "*"), 1))
                .containsExactly("4");
    }

    @SuppressWarnings("deprecation") // the only way to see the queues that a consumer has taken
    private static int queuesOf(DefaultMQPushConsumer consumer, String topic) {
        var queues = consumer.getDefaultMQPushConsumerImpl().getRebalanceImpl().getProcessQueueTable();
        return (int) queues.keySet().stream()
                .filter(each -> each.getTopic().equals(topic))
                .count();
    }

    public void consumersAtDifferentMembersShareTheQueuesAndTakeOverFromEachOther() throws Exception {
        var producer = clients.producer(name, 4);
        var first = clients.consumer(name);
        var second = clients.consumer(name);
        first.subscribe(name, "*");
        second.subscribe(name, "*");
        var ofFirst = listen(first);
        var ofSecond = listen(second);
        Polling.await("each has two queues", LONG, () -> queuesOf(first, name) == 2 && queuesOf(second, name) == 2);
        for (var queue : producer.fetchPublishMessageQueues(name).subList(0, 4)) {
            producer.send(message(name, "shared-" + queue.getQueueId()), queue);
        }
        assertThat(Stream.concat(bodies(ofFirst, 2).stream(), bodies(ofSecond, 2).stream()))
                .doesNotHaveDuplicates();

        second.shutdown();

        Polling.await("the first has all queues", LONG, () -> queuesOf(first, name) == 4);
    }

    public void eachBroadcastingConsumerGetsAllMessages() throws Exception {
        var producer = clients.producer(name, 2);
        var all = new ArrayList<BlockingQueue<MessageExt>>();
        for (int i = 0; i < 2; i++) {
            var consumer = clients.consumer(name);
            // The versions have this enum in different packages.
            Class<?> type =
                    DefaultMQPushConsumer.class.getMethod("getMessageModel").getReturnType();
            DefaultMQPushConsumer.class
                    .getMethod("setMessageModel", type)
                    .invoke(consumer, type.getField("BROADCASTING").get(null));
            consumer.subscribe(name, "*");
            all.add(listen(consumer));
            Polling.await("it has all queues", LONG, () -> queuesOf(consumer, name) == 2);
        }
        for (var queue : producer.fetchPublishMessageQueues(name).subList(0, 2)) {
            producer.send(message(name, "news-" + queue.getQueueId()), queue);
        }
        for (var received : all) {
            assertThat(bodies(received, 2)).containsExactlyInAnyOrder("news-0", "news-1");
        }
    }

    private TransactionMQProducer transactionProducer() throws Exception {
        var producer = new TransactionMQProducer(name);
        producer.setTransactionListener(new TransactionListener() {
            @Override
            public LocalTransactionState executeLocalTransaction(Message message, Object decision) {
                return (LocalTransactionState) decision;
            }

            @Override
            public LocalTransactionState checkLocalTransaction(MessageExt message) {
                return body(message).endsWith("commit")
                        ? LocalTransactionState.COMMIT_MESSAGE
                        : LocalTransactionState.ROLLBACK_MESSAGE;
            }
        });
        return clients.start(producer);
    }

    public void transactionsAreDecidedByTheirSenderOrByAnotherProducerOfItsGroup() throws Exception {
        var plain = clients.producer(name, 1);
        var sender = transactionProducer();
        var other = transactionProducer();
        other.sendMessageInTransaction(message(name, "rolled back"), LocalTransactionState.ROLLBACK_MESSAGE);
        other.sendMessageInTransaction(message(name, "commit"), LocalTransactionState.COMMIT_MESSAGE);
        for (String body : List.of("asked to roll back", "asked to commit")) {
            var open = message(name, body);
            open.putUserProperty("CHECK_IMMUNITY_TIME_IN_SECONDS", "2");
            sender.sendMessageInTransaction(open, LocalTransactionState.UNKNOW);
        }
        sender.shutdown();

        var received = clients.listen(name, name, "*");

        assertThat(bodies(received, 2)).containsExactlyInAnyOrder("commit", "asked to commit");
        assertThat(plain.send(message(name, "last")).getQueueOffset()).isEqualTo(2);
    }

    @Override
    public void close() {
        clients.close();
    }
}
