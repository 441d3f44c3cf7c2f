package io.althing.compatibility.rocketmq;

import static io.althing.compatibility.rocketmq.RocketMqCluster.PROVIDER;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.TreeSet;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
@Tag("thorough")
class LeaderWithoutRocketMqTest {
    private static MessageBuilder message(String topic, String text) {
        return PROVIDER.newMessageBuilder().setTopic(topic).setBody(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void delayedMessagesArriveAndProducersAreAskedAboutTransactions() throws Exception {
        try (var cluster = new RocketMqCluster()) {
            cluster.turnOffAtLeader();
            cluster.createTopic("later", "DELAYED");
            cluster.createTopic("payments", "TRANSACTIONAL");
            var configuration = cluster.configuration().enableSsl(false).build();
            try (var consumer = PROVIDER.newSimpleConsumerBuilder()
                            .setClientConfiguration(configuration)
                            .setConsumerGroup("all")
                            .setAwaitDuration(Duration.ofSeconds(1))
                            .setSubscriptionExpressions(
                                    Map.of("later", FilterExpression.SUB_ALL, "payments", FilterExpression.SUB_ALL))
                            .build();
                    var producer = PROVIDER.newProducerBuilder()
                            .setClientConfiguration(configuration)
                            .setTopics("later", "payments")
                            .setTransactionChecker(_ -> TransactionResolution.COMMIT)
                            .build()) {
                producer.send(message("later", "delayed")
                        .setDeliveryTimestamp(System.currentTimeMillis() + 1_000)
                        .build());
                producer.send(message("payments", "undecided").build(), producer.beginTransaction());

                var texts = new TreeSet<String>();
                while (texts.size() < 2) {
                    for (var received : consumer.receive(2, Duration.ofSeconds(60))) {
                        texts.add(StandardCharsets.UTF_8
                                .decode(received.getBody())
                                .toString());
                    }
                }
                assertThat(texts).containsExactly("delayed", "undecided");
            }
        }
    }
}
