package io.althing.acceptance.reach.client;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;

/// Uses the gRPC client of RocketMQ 5, which sends its messages to the addresses in a topic's route.
public final class RocketMqUse implements ClientUse {
    private Producer producer;
    private SimpleConsumer consumer;

    @Override
    public void run(Target target, String value) throws Exception {
        var provider = ClientServiceProvider.loadService();
        var configuration = ClientConfiguration.newBuilder()
                .setEndpoints(String.join(";", target.addresses(8081)))
                .setRequestTimeout(Duration.ofMillis(Target.TIMEOUT_MILLIS))
                .build();
        if (producer == null) {
            producer = provider.newProducerBuilder()
                    .setClientConfiguration(configuration)
                    .setTopics(target.name())
                    .build();
        }
        if (consumer == null) {
            consumer = provider.newSimpleConsumerBuilder()
                    .setClientConfiguration(configuration)
                    .setConsumerGroup(target.name())
                    .setSubscriptionExpressions(Map.of(target.name(), FilterExpression.SUB_ALL))
                    .setAwaitDuration(Duration.ofSeconds(5))
                    .build();
        }
        producer.send(provider.newMessageBuilder()
                .setTopic(target.name())
                .setBody(value.getBytes(StandardCharsets.UTF_8))
                .build());
        boolean hasArrived = false;
        for (MessageView message : consumer.receive(32, Duration.ofSeconds(30))) {
            hasArrived |= StandardCharsets.UTF_8.decode(message.getBody()).toString().equals(value);
            consumer.ack(message);
        }
        if (!hasArrived) {
            throw new IOException("the message has not arrived");
        }
    }
}
