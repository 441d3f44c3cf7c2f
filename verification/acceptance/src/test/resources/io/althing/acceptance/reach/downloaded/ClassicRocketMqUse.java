package io.althing.acceptance.reach.client;

import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;

/// Uses RocketMQ's classic producer and consumer, which get the addresses of brokers from the name
/// server.
public final class ClassicRocketMqUse implements ClientUse {
    private final Set<String> received = ConcurrentHashMap.newKeySet();
    private DefaultMQProducer producer;
    private DefaultMQPushConsumer consumer;

    @Override
    public void run(Target target, String value) throws Exception {
        if (producer == null) {
            producer = configured(new DefaultMQProducer(target.name()), target);
            producer.setSendMsgTimeout(Target.TIMEOUT_MILLIS);
            producer.start();
        }
        producer.send(new Message(target.name(), value.getBytes(StandardCharsets.UTF_8)));
        if (consumer == null) {
            consumer = configured(new DefaultMQPushConsumer(target.name()), target);
            consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
            consumer.subscribe(target.name(), "*");
            consumer.registerMessageListener((MessageListenerConcurrently) (messages, _) -> {
                messages.forEach(each -> received.add(new String(each.getBody(), StandardCharsets.UTF_8)));
                return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
            });
            consumer.start();
        }
        Target.expect(true, () -> received.contains(value));
        var route = producer.getDefaultMQProducerImpl()
                .getMqClientFactory()
                .getMQClientAPIImpl()
                .getTopicRouteInfoFromNameServer(target.name(), Target.TIMEOUT_MILLIS);
        target.dial(
                route.getBrokerDatas().stream()
                        .flatMap(broker -> broker.getBrokerAddrs().values().stream())
                        .map(Target::socket)
                        .toList(),
                false);
    }

    private static <C extends ClientConfig> C configured(C client, Target target) {
        client.setNamesrvAddr(String.join(";", target.addresses(9876)));
        // By default, a client notices a new route only after 30 s.
        client.setPollNameServerInterval(2_000);
        client.setHeartbeatBrokerInterval(2_000);
        return client;
    }
}
