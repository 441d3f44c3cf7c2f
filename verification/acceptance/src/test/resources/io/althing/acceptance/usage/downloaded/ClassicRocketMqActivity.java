package io.althing.acceptance.usage.client;

import java.util.concurrent.Callable;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;

/// Uses RocketMQ's classic producer and consumer.
public final class ClassicRocketMqActivity implements KnownActivity {
    private static final String TOPIC = "shop-rocketmq-classic";

    private Callable<?> useAgain = () -> false;

    @Override
    public void play(Player player) throws Exception {
        var login = new AclClientRPCHook(new SessionCredentials(player.user(), player.token()));
        var producer = new DefaultMQProducer(player.application(), login);
        producer.setNamesrvAddr(player.address("rocketmq-classic-listen-urls"));
        producer.setSendMsgTimeout(Player.TIMEOUT_MILLIS);
        producer.setMqClientApiTimeout(Player.TIMEOUT_MILLIS);
        producer.start();
        Player.repeat(WRITES, () -> producer.send(new Message(TOPIC, new byte[1])));

        var consumer = new DefaultMQPushConsumer(player.application(), login);
        consumer.setNamesrvAddr(producer.getNamesrvAddr());
        consumer.setMqClientApiTimeout(Player.TIMEOUT_MILLIS);
        consumer.subscribe(TOPIC, "*");
        consumer.registerMessageListener(
                (MessageListenerConcurrently) (_, _) -> ConsumeConcurrentlyStatus.CONSUME_SUCCESS);
        consumer.start();
        useAgain = () -> producer.send(new Message(TOPIC, new byte[1]));
        Player.expectRefusal(() -> producer.send(new Message("bank-secret", new byte[1])));
    }

    @Override
    public void causeLoad() throws Exception {
        useAgain.call();
    }
}
