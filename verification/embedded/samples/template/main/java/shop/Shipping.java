package shop;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.spring.annotation.RocketMQMessageListener;
import org.apache.rocketmq.spring.core.RocketMQListener;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.springframework.stereotype.Service;

/** Sends and receives orders with RocketMQ's own starter. */
@Service
@RocketMQMessageListener(topic = "orders", consumerGroup = "shipping")
public class Shipping implements RocketMQListener<String> {
    final Set<String> shipped = ConcurrentHashMap.newKeySet();
    private final RocketMQTemplate template;

    Shipping(RocketMQTemplate template) {
        this.template = template;
    }

    boolean send(String order) {
        return template.syncSend("orders", order).getSendStatus() == SendStatus.SEND_OK;
    }

    @Override
    public void onMessage(String order) {
        shipped.add(order);
    }
}
