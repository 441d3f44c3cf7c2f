package io.althing.bench.message;

import io.althing.bench.client.TimedWait;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.PushConsumer;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.jspecify.annotations.Nullable;

/// Sends and receives messages through the client of RocketMQ 5.
final class RocketMqMessages implements MessageClient {
    private static final double SERVE_SECONDS = 120;

    /// The timeout of requests. It is long, like Kafka's, because new JVMs respond slowly on a busy
    /// machine.
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ClientServiceProvider provider;
    private final ClientConfiguration configuration;
    private final Producer producer;
    private @Nullable PushConsumer consumer;

    RocketMqMessages(String endpoint) throws IOException {
        // Otherwise RocketMQ's client would write its logs to the home directory.
        System.setProperty("rocketmq.log.root", System.getProperty("java.io.tmpdir"));
        System.setProperty("rocketmq.log.level", "off");
        this.provider = ClientServiceProvider.loadService();
        this.configuration = ClientConfiguration.newBuilder()
                .setEndpoints(endpoint)
                .enableSsl(false)
                .setRequestTimeout(TIMEOUT)
                .build();
        this.producer = untilServed(() -> provider.newProducerBuilder()
                .setClientConfiguration(configuration)
                .setTopics(TOPIC)
                .build());
    }

    private interface Start<T> {
        T start() throws ClientException;
    }

    /// Retries starting a client until that succeeds. A new broker accepts connections before it
    /// knows its topics.
    private static <T> T untilServed(Start<T> client) throws IOException {
        AtomicReference<@Nullable T> started = new AtomicReference<>();
        TimedWait.until(
                "a client of RocketMQ",
                SERVE_SECONDS,
                () -> {
                    try {
                        started.set(client.start());
                        return true;
                    } catch (ClientException | IllegalStateException _) {
                        return false;
                    }
                },
                isStarted -> isStarted);
        T result = started.get();
        if (result == null) {
            throw new IOException("a client of RocketMQ does not start");
        }
        return result;
    }

    @Override
    public CompletionStage<?> send(byte[] body) {
        return producer.sendAsync(
                provider.newMessageBuilder().setTopic(TOPIC).setBody(body).build());
    }

    @Override
    public void receive(Consumer<byte[]> receiver) throws IOException {
        consumer = untilServed(() -> provider.newPushConsumerBuilder()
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
