package io.althing.acceptance.usage.client;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.StaticSessionCredentialsProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.message.Message;

/// Uses the gRPC client of RocketMQ 5.
public final class RocketMqActivity implements KnownActivity {
    private Callable<?> useAgain = () -> false;

    @Override
    public void play(Player player) throws Exception {
        var provider = ClientServiceProvider.loadService();
        var configuration = ClientConfiguration.newBuilder()
                .setEndpoints(player.address("rocketmq"))
                .setCredentialProvider(new StaticSessionCredentialsProvider(player.user(), player.token()))
                .setRequestTimeout(Duration.ofMillis(Player.TIMEOUT_MILLIS))
                .build();
        var producer = provider.newProducerBuilder()
                .setClientConfiguration(configuration)
                .build();
        Player.repeat(WRITES, () -> producer.send(message(provider, "shop-rocketmq")));
        provider.newPushConsumerBuilder()
                .setClientConfiguration(configuration)
                .setConsumerGroup(player.application())
                .setSubscriptionExpressions(Map.of("shop-rocketmq", FilterExpression.SUB_ALL))
                .setMessageListener(_ -> ConsumeResult.SUCCESS)
                .build();
        useAgain = () -> producer.send(message(provider, "shop-rocketmq"));
        Player.expectRefusal(() -> producer.send(message(provider, "bank-secret")));
    }

    @Override
    public void causeLoad() throws Exception {
        useAgain.call();
    }

    private static Message message(ClientServiceProvider provider, String topic) {
        return provider.newMessageBuilder().setTopic(topic).setBody(new byte[1]).build();
    }
}
