package io.althing.compatibility.rocketmq;

import io.althing.compatibility.rocketmq.ClassicSteps.Step;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.hook.SendMessageContext;
import org.apache.rocketmq.client.hook.SendMessageHook;
import org.apache.rocketmq.client.impl.MQClientAPIImpl;
import org.apache.rocketmq.client.impl.factory.MQClientInstance;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageBatch;
import org.apache.rocketmq.common.message.MessageClientExt;
import org.apache.rocketmq.common.message.MessageClientIDSetter;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.protocol.ResponseCode;

/// Runs one sequence of steps at one broker, with its own topics and groups. After each step it
/// waits for the messages that the step has stored, and adds them to the step's result.
@SuppressWarnings("deprecation") // Only the deprecated pull consumer returns whole results of pulls.
final class ClassicSession implements AutoCloseable {
    static final int TIMEOUT_MILLIS = 60_000;
    static final String BROKER = "althing";

    enum Target {
        /// The only queue of its topic, for the sends in which the client chooses the queue.
        SINGLE("single-", 0),
        FIRST("double-", 0),
        SECOND("double-", 1),
        RETRIES("%RETRY%", 0),
        DEAD_LETTERS("%DLQ%", 0),
        MISSING_QUEUE("double-", 2),
        MISSING_TOPIC("missing-", 0);

        private final String prefix;
        private final int queue;

        Target(String prefix, int queue) {
            this.prefix = prefix;
            this.queue = queue;
        }
    }

    final String name;
    final String broker;
    final TransactionMQProducer producer;
    final DefaultMQPullConsumer consumer;
    final MQClientInstance client;
    final MQClientAPIImpl api;

    /// The properties that a [SendMessageHook] sets during the current step.
    final Map<String, String> hookProperties = new ConcurrentHashMap<>();

    private final String nameServer;
    private final ClassicResults results;

    private final List<MessageExt> stored = new ArrayList<>();
    private int expected;
    private int created;

    private ClassicSession(List<String> endpoints, String name) throws Exception {
        this.name = name;
        nameServer = endpoints.getFirst();
        broker = endpoints.getLast();
        results = new ClassicResults(broker);
        producer = configure(new TransactionMQProducer(name));
        producer.setSendMsgTimeout(TIMEOUT_MILLIS);
        producer.getDefaultMQProducerImpl().registerSendMessageHook(new PropertyHook());
        producer.start();
        client = producer.getDefaultMQProducerImpl().getMqClientFactory();
        client.getMQAdminImpl().setTimeoutMillis(TIMEOUT_MILLIS);
        // A slow heartbeat must not close the connection under the other calls.
        client.getNettyClientConfig().setClientCloseSocketIfTimeout(false);
        api = client.getMQClientAPIImpl();
        results.explain(producer.buildMQClientId(), "the client");
        consumer = configure(new DefaultMQPullConsumer(name));
        consumer.setConsumerPullTimeoutMillis(TIMEOUT_MILLIS);
        consumer.start();
    }

    /// Returns the normalised result of each step.
    ///
    /// @param endpoints the name server first, and the broker last
    static List<Object> run(List<String> endpoints, String name, List<Step> steps) throws Exception {
        try (var session = new ClassicSession(endpoints, name)) {
            session.createTopic(session.queue(Target.SINGLE).getTopic(), 1);
            session.createTopic(session.queue(Target.FIRST).getTopic(), 2);
            session.createTopic(session.queue(Target.RETRIES).getTopic(), 1);
            // RocketMQ learns from heartbeats where to send replies and the checks of transactions.
            Polling.await("a heartbeat", session.client::sendHeartbeatToAllBrokerWithLock);
            List<Object> results = new ArrayList<>();
            for (Step step : steps) {
                results.add(session.perform(step));
            }
            return results;
        }
    }

    <C extends ClientConfig> C configure(C client) {
        client.setNamesrvAddr(nameServer);
        client.setInstanceName(name + "-" + nameServer);
        client.setMqClientApiTimeout(TIMEOUT_MILLIS);
        // Otherwise the pull consumer would not share the connections and timeouts of the producer.
        client.setEnableStreamRequestType(false);

        return client;
    }

    void createTopic(String topic, int queues) throws Exception {
        if (!hasRoute(topic)) {
            api.createTopic(broker, "TBW102", new TopicConfig(topic, queues, queues, 6), TIMEOUT_MILLIS);
            Polling.await("the route of " + topic, () -> hasRoute(topic));
        }
        client.updateTopicRouteInfoFromNameServer(topic);
    }

    private boolean hasRoute(String topic) {
        try {
            return !producer.fetchPublishMessageQueues(topic).isEmpty();
        } catch (MQClientException _) {
            return false;
        }
    }

    MessageQueue queue(Target target) {
        return new MessageQueue(target.prefix + name, BROKER, target.queue);
    }

    /// Returns the offset after the last message that the sequence has stored in a queue.
    long end(MessageQueue queue) {
        return stored.stream()
                .filter(each -> each.getTopic().equals(queue.getTopic()) && each.getQueueId() == queue.getQueueId())
                .count();
    }

    /// Gives a new message its id, which results show as the number of the message.
    Message identify(Message message) {
        MessageClientIDSetter.setUniqID(message);
        results.explain(MessageClientIDSetter.getUniqID(message), "message " + created++);
        return message;
    }

    /// Notes that the current step has stored some messages, and returns its result.
    <T> T expecting(int messages, T result) {
        expected += messages;
        return result;
    }

    /// Returns a stored message. The age of the newest message is 0.
    MessageExt stored(int age) throws MQClientException {
        if (stored.isEmpty()) {
            throw new MQClientException(-1, "The sequence has stored no message yet.");
        }
        return stored.reversed().get(age % stored.size());
    }

    private Object perform(Step step) throws Exception {
        results.beginStep();
        hookProperties.clear();
        int before = stored.size();
        Object result;
        try {
            result = step.action().apply(this);
        } catch (Exception e) {
            result = e;
        }
        if (stored.size() < expected) {
            awaitMessages();
        }
        return results.normalise(Map.of("result", result, "arrived", stored.subList(before, stored.size())));
    }

    void awaitMessages() {
        // RocketMQ shows a batch message by message, so only the last attempt counts.
        List<MessageExt> arrived = new ArrayList<>();
        Polling.isTrueWithin(Duration.ofMillis(TIMEOUT_MILLIS), Duration.ofMillis(500), () -> {
            arrived.clear();
            for (Target target : EnumSet.range(Target.SINGLE, Target.DEAD_LETTERS)) {
                MessageQueue queue = queue(target);
                arrived.addAll(read(queue, end(queue)));
            }
            return stored.size() + arrived.size() >= expected;
        });
        stored.addAll(arrived);
        expected = stored.size();
    }

    /// Returns the messages from an offset on, and notes which position each broker's id names.
    List<MessageExt> read(MessageQueue queue, long offset) {
        try {
            List<MessageExt> found = Objects.requireNonNullElse(
                    consumer.pull(queue, "*", offset, 32).getMsgFoundList(), List.of());
            found.forEach(each -> results.explain(
                    ((MessageClientExt) each).getOffsetMsgId(),
                    "position %s/%d/%d".formatted(queue.getTopic(), each.getQueueId(), each.getQueueOffset())));
            return found;
        } catch (Exception e) {
            if (e instanceof MQBrokerException refusal && refusal.getResponseCode() == ResponseCode.TOPIC_NOT_EXIST) {
                return List.of();
            }
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        consumer.shutdown();
        producer.shutdown();
    }

    private final class PropertyHook implements SendMessageHook {
        @Override
        public String hookName() {
            return "properties";
        }

        @Override
        public void sendMessageBefore(SendMessageContext context) {
            hookProperties.forEach(context.getMessage()::putUserProperty);
            if (context.getMessage() instanceof MessageBatch batch) {
                // Only clients of version 5 give the batch an id. Broker 4.9.4 would copy it over the messages' ids.
                MessageAccessor.clearProperty(batch, MessageConst.PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX);
            }
        }

        @Override
        public void sendMessageAfter(SendMessageContext context) {}
    }
}
