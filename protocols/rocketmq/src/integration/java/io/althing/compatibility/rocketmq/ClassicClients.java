package io.althing.compatibility.rocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/// Makes RocketMQ's classic clients, each with a connection of its own, and stops them.
final class ClassicClients implements AutoCloseable {
    private final List<String> nameServers;
    private final List<Runnable> stops = new ArrayList<>();
    private int made;

    ClassicClients(String nameServers) {
        this.nameServers = List.of(nameServers.split(";"));
    }

    /// Connects each client to the next member.
    <C extends ClientConfig> C configure(C client, Consumer<C> stop) {
        client.setNamesrvAddr(nameServers.get(made++ % nameServers.size()));
        client.setInstanceName(UUID.randomUUID().toString());
        // A client that has met a busy member tries again soon.
        client.setPollNameServerInterval(1_000);
        client.setHeartbeatBrokerInterval(1_000);
        client.setPersistConsumerOffsetInterval(200);
        allowSlowResponses(client);
        stops.add(() -> stop.accept(client));
        return client;
    }

    private static void allowSlowResponses(ClientConfig client) {
        try {
            ClientConfig.class.getMethod("setMqClientApiTimeout", int.class).invoke(client, 60_000);
        } catch (ReflectiveOperationException _) {
            // The oldest client always waits for 3 s.
        }
    }

    <P extends DefaultMQProducer> P start(P producer) throws MQClientException {
        configure(producer, DefaultMQProducer::shutdown).setSendMsgTimeout(60_000);
        producer.start();
        return producer;
    }

    /// Returns a producer whose topic exists.
    DefaultMQProducer producer(String topic, int queues) throws Exception {
        var producer = start(new DefaultMQProducer("senders"));
        // Newer versions have one more parameter.
        var create = Stream.of(DefaultMQProducer.class.getMethods())
                .filter(method -> method.getName().equals("createTopic"))
                .min(Comparator.comparing(method -> method.getParameterCount()))
                .orElseThrow();
        var arguments = Arrays.copyOf(new Object[] {"DefaultCluster", topic, queues}, create.getParameterCount());
        // The client waits for only 3 s, which is too short for the first requests on a busy machine.
        for (int attempt = 1; ; attempt++) {
            try {
                create.invoke(producer, arguments);
                return producer;
            } catch (InvocationTargetException e) {
                if (attempt == 20) {
                    throw e;
                }
            }
        }
    }

    DefaultMQPushConsumer consumer(String group) {
        var consumer = configure(new DefaultMQPushConsumer(group), DefaultMQPushConsumer::shutdown);
        consumer.setConsumeThreadMin(2);
        return consumer;
    }

    /// Starts a consumer that has subscribed, and returns where its messages arrive.
    static BlockingQueue<MessageExt> listen(DefaultMQPushConsumer consumer) throws MQClientException {
        var received = new LinkedBlockingQueue<MessageExt>();
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, _) -> {
            received.addAll(messages);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        return received;
    }

    BlockingQueue<MessageExt> listen(String group, String topic, String tags) throws MQClientException {
        var consumer = consumer(group);
        consumer.subscribe(topic, tags);
        return listen(consumer);
    }

    static Message message(String topic, String body) {
        return new Message(topic, body.getBytes(UTF_8));
    }

    static String body(Message message) {
        return new String(message.getBody(), UTF_8);
    }

    static <T> List<T> take(BlockingQueue<T> received, int count) throws InterruptedException {
        var taken = new ArrayList<T>();
        while (taken.size() < count) {
            T next = received.poll(90, TimeUnit.SECONDS);
            assertThat(next).as("the message after %s", taken).isNotNull();
            taken.add(next);
        }
        return taken;
    }

    static List<String> bodies(BlockingQueue<MessageExt> received, int count) throws InterruptedException {
        return take(received, count).stream().map(ClassicClients::body).toList();
    }

    @Override
    public void close() {
        stops.forEach(Runnable::run);
    }
}
