package io.althing.embedded;

import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;

/// Adds the addresses before Spring Boot reads its configuration files. That is necessary because
/// `spring.config.import` and the bootstrap context already connect to Nacos, Consul and ZooKeeper.
final class SpringBootListener implements ApplicationListener<ApplicationEvent>, Ordered {
    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        ClusterSettings settings = SpringAddresses.OF_CURRENT_TEST.get();
        if (settings != null && event instanceof ApplicationEnvironmentPreparedEvent) {
            SpringAddresses.addTo(((ApplicationEnvironmentPreparedEvent) event).getEnvironment(), settings);
        }
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
