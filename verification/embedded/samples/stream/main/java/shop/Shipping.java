package shop;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.stream.function.StreamBridge;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Sends and receives orders with Spring Cloud Alibaba's binder for RocketMQ. */
@Configuration(proxyBeanMethods = false)
public class Shipping {
    final Set<String> shipped = ConcurrentHashMap.newKeySet();
    private final ObjectProvider<StreamBridge> bridge;

    Shipping(ObjectProvider<StreamBridge> bridge) {
        this.bridge = bridge;
    }

    boolean send(String order) {
        return bridge.getObject().send("order-out-0", order);
    }

    @Bean
    Consumer<String> ship() {
        return shipped::add;
    }
}
