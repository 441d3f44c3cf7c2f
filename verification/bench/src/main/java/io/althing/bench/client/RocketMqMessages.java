package io.althing.bench.client;

import io.althing.bench.harness.Turn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.PushConsumer;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.jspecify.annotations.Nullable;

/// Sends and receives messages through the client of RocketMQ 5.
public final class RocketMqMessages implements MessageClient {

    /// The timeout of requests. It is long, like Kafka's, because new JVMs respond slowly on a busy
    /// machine.
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ClientServiceProvider provider;
    private final ClientConfiguration configuration;
    private final Producer producer;
    private @Nullable PushConsumer consumer;

    public RocketMqMessages(String endpoint) throws IOException {
        // Otherwise RocketMQ's client would write its logs to the home directory.
        System.setProperty("rocketmq.log.root", System.getProperty("java.io.tmpdir"));
        System.setProperty("rocketmq.log.level", "off");
        this.provider = ClientServiceProvider.loadService();
        this.configuration = ClientConfiguration.newBuilder()
                .setEndpoints(endpoint)
                .enableSsl(false)
                .setRequestTimeout(TIMEOUT)
                .build();
        // A new broker accepts connections before it knows its topics.
        this.producer = Turn.retry(() -> provider.newProducerBuilder()
                .setClientConfiguration(configuration)
                .setTopics(TOPIC)
                .build());
    }

    @Override
    public CompletionStage<?> send(byte[] body) {
        return producer.sendAsync(
                provider.newMessageBuilder().setTopic(TOPIC).setBody(body).build());
    }

    @Override
    public void receive(Consumer<byte[]> receiver) throws IOException {
        consumer = Turn.retry(() -> provider.newPushConsumerBuilder()
                .setClientConfiguration(configuration)
                .setConsumerGroup("bench")
                .setSubscriptionExpressions(Map.of(TOPIC, FilterExpression.SUB_ALL))
                .setMessageListener(message -> {
                    ByteBuffer body = message.getBody();
                    byte[] bytes = new byte[body.remaining()];
                    body.get(bytes);
                    receiver.accept(bytes);
                    return ConsumeResult.SUCCESS;
                })
                .build());
    }

    @Override
    public void close() {
        try {
            producer.close();
            if (consumer != null) {
                consumer.close();
            }
        } catch (IOException _) {
            // Ignore the error, because the broker is about to be stopped too.
        }
    }
}
