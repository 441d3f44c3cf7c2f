package io.althing.compatibility.rocketmq;

import static io.althing.compatibility.rocketmq.ClassicSession.TIMEOUT_MILLIS;

import io.althing.compatibility.rocketmq.BrokerContent.Group;
import io.althing.compatibility.rocketmq.BrokerContent.Kind;
import io.althing.compatibility.rocketmq.BrokerContent.Send;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.rocketmq.client.impl.MQClientAPIImpl;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.protocol.header.UpdateConsumerOffsetRequestHeader;

/// Writes [BrokerContent] into a real broker with the classic client.
@SuppressWarnings("deprecation") // Only a deprecated getter returns the client that sends single requests.
final class ContentWriter {
    final MQClientAPIImpl api;

    private final TransactionMQProducer producer = new TransactionMQProducer("senders");
    private final String broker;

    /// The number of messages that each topic has when all delays but the longest have passed.
    private final Map<String, Long> counts = new HashMap<>();

    private final Map<String, Integer> queues = new HashMap<>();

    /// The delay level of the pending messages, which must become due after the migration.
    private int pendingLevel = 5;

    ContentWriter(ClassicClients clients, String broker) throws Exception {
        this.broker = broker;
        producer.setTransactionListener(new TransactionListener() {
            @Override
            public LocalTransactionState executeLocalTransaction(Message message, Object outcome) {
                return (LocalTransactionState) outcome;
            }

            @Override
            public LocalTransactionState checkLocalTransaction(MessageExt message) {
                return LocalTransactionState.UNKNOW;
            }
        });
        clients.start(producer);
        api = producer.getDefaultMQProducerImpl().getMqClientFactory().getMQClientAPIImpl();
    }

    /// Returns the topics that have got messages or settings, with their numbers of queues.
    Map<String, Integer> topics() {
        return queues;
    }

    /// Writes everything but the pending messages, and waits until the broker has delivered it.
    void writePast(List<BrokerContent> all) throws Exception {
        for (BrokerContent content : all) {
            api.createTopic(broker, "TBW102", content.topic(), TIMEOUT_MILLIS);
            queues.put(content.name(), content.topic().getWriteQueueNums());
            for (Group group : content.groups()) {
                api.createSubscriptionGroup(broker, group.settings(), TIMEOUT_MILLIS);
            }
        }
        for (BrokerContent content : all) {
            await(
                    "a route",
                    () -> !producer.fetchPublishMessageQueues(content.name()).isEmpty());
            send(content, false);
        }
        // The broker notes the progress of its timers up to a few seconds after it has delivered their messages.
        long settledMillis = System.currentTimeMillis() + 4_000;
        await("the short delays end", () -> System.currentTimeMillis() > settledMillis && hasAll());
    }

    /// Chooses the delay of the pending messages, and returns it: 60 s, or 120 s if 60 s are less
    /// than `needed`.
    Duration choosePendingDelay(Duration needed) {
        while (pendingLevel < 6 && pendingDelay().compareTo(needed) < 0) {
            pendingLevel++;
        }
        return pendingDelay();
    }

    private Duration pendingDelay() {
        return Duration.ofSeconds(30L << (pendingLevel - 4));
    }

    /// Sends the pending messages, commits the offsets of the groups, and restricts the topics.
    void writePending(List<BrokerContent> all) throws Exception {
        for (BrokerContent content : all) {
            send(content, true);
        }
        for (BrokerContent content : all) {
            for (Group group : content.groups()) {
                for (int queue = 0; queue < group.progress().size(); queue++) {
                    commit(group, content.name(), queue);
                }
                if (queues.containsKey("%RETRY%" + group.name())) {
                    commit(group, "%RETRY%" + group.name(), 0);
                }
            }
            if (content.isReadOnly()) {
                int count = content.topic().getWriteQueueNums();
                api.createTopic(broker, "TBW102", new TopicConfig(content.name(), count, count, 4), TIMEOUT_MILLIS);
            }
        }
    }

    private void send(BrokerContent content, boolean isPending) throws Exception {
        for (Send send : content.sends()) {
            if (isPending == send.kind().compareTo(Kind.PENDING_BY_LEVEL) >= 0) {
                counts.merge(content.name(), send(content, send), Long::sum);
            }
        }
    }

    /// Returns the number of messages that the send adds to the topic before tomorrow.
    private long send(BrokerContent content, Send send) throws Exception {
        Message message = send.message();
        var queue = new MessageQueue(content.name(), "m1", send.queue());
        switch (send.kind()) {
            case BATCH -> {
                producer.send(List.of(message, ClassicClients.message(content.name(), "second")), queue);
                return 2;
            }
            case COMMITTED -> {
                producer.sendMessageInTransaction(message, LocalTransactionState.COMMIT_MESSAGE);
                return 1;
            }
            case ROLLED_BACK -> {
                producer.sendMessageInTransaction(message, LocalTransactionState.ROLLBACK_MESSAGE);
                return 0;
            }
            case DELIVERED_BY_LEVEL -> message.setDelayTimeLevel(1);
            case DELIVERED_BY_TIMER -> message.setDelayTimeMs(1_500);
            case PENDING_BY_LEVEL -> message.setDelayTimeLevel(pendingLevel);
            case PENDING_BY_TIMER, RECALLED ->
                message.setDeliverTimeMs(
                        System.currentTimeMillis() + pendingDelay().toMillis());
            case DUE_TOMORROW -> message.setDelayTimeSec(86_400);
            default -> {}
        }
        SendResult sent = producer.send(message, queue);
        switch (send.kind()) {
            case RETRIED -> sendBack(content, sent, "%RETRY%", 1);
            case PENDING_RETRY -> sendBack(content, sent, "%RETRY%", pendingLevel);
            case DEAD -> sendBack(content, sent, "%DLQ%", -1);
            case RECALLED -> producer.recallMessage(content.name(), sent.getRecallHandle());
            default -> {}
        }
        return send.kind() == Kind.RECALLED || send.kind() == Kind.DUE_TOMORROW ? 0 : 1;
    }

    private void sendBack(BrokerContent content, SendResult sent, String prefix, int level) throws Exception {
        String group = content.groups().getFirst().name();
        var received = new MessageExt();
        received.setTopic(content.name());
        received.setMsgId(sent.getMsgId());
        received.setCommitLogOffset(
                MessageDecoder.decodeMessageId(sent.getOffsetMsgId()).getOffset());
        api.consumerSendMessageBack(broker, "m1", received, group, level, TIMEOUT_MILLIS, 16);
        // The broker creates the retry topic also for a dead letter.
        queues.put("%RETRY%" + group, 1);
        queues.put(prefix + group, 1);
        counts.merge(prefix + group, 1L, Long::sum);
    }

    private void commit(Group group, String topic, int queue) throws Exception {
        if (group.progress().get(queue) >= 0) {
            var update = new UpdateConsumerOffsetRequestHeader();
            update.setConsumerGroup(group.name());
            update.setTopic(topic);
            update.setQueueId(queue);
            update.setCommitOffset(Math.round(group.progress().get(queue) * end(broker, topic, queue)));
            api.updateConsumerOffset(broker, update, TIMEOUT_MILLIS);
        }
    }

    long end(String address, String topic, int queue) throws Exception {
        return api.getMaxOffset(address, new MessageQueue(topic, "m1", queue), TIMEOUT_MILLIS);
    }

    /// Returns whether the broker has delivered all messages that were sent, except those for tomorrow.
    boolean hasAll() throws Exception {
        for (var topic : queues.entrySet()) {
            long stored = 0;
            for (int queue = 0; queue < topic.getValue(); queue++) {
                stored += end(broker, topic.getKey(), queue);
            }
            if (stored < counts.getOrDefault(topic.getKey(), 0L)) {
                return false;
            }
        }
        return true;
    }

    /// Waits for a condition. An exception counts as false, because a broker that starts refuses requests.
    static void await(String what, Callable<Boolean> condition) {
        var lastFailure = new AtomicReference<Exception>();
        boolean isTrue = Polling.isTrueWithin(Duration.ofMinutes(3), () -> {
            try {
                return condition.call();
            } catch (Exception e) {
                lastFailure.set(e);
                return false;
            }
        });
        if (!isTrue) {
            throw new AssertionError("not within three minutes: " + what, lastFailure.get());
        }
    }
}
