package io.althing.spring.boot;

import io.althing.client.Althing;
import io.althing.client.discovery.SubscriptionOptions;
import io.althing.spring.discovery.AlthingDiscoveryClient;
import io.althing.spring.discovery.AlthingReactiveDiscoveryClient;
import io.althing.spring.discovery.ServiceViews;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import reactor.core.publisher.Flux;

/// Configures Spring Cloud's discovery clients to use the cluster's service registry.
@AutoConfiguration(
        after = AlthingAutoConfiguration.class,
        beforeName = {
            "org.springframework.cloud.client.CommonsClientAutoConfiguration",
            "org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClientAutoConfiguration"
        })
@ConditionalOnClass(DiscoveryClient.class)
@ConditionalOnBean(Althing.class)
@ConditionalOnBooleanProperty(name = "althing.discovery.enabled", matchIfMissing = true)
public final class AlthingDiscoveryAutoConfiguration {
    /// Creates the service subscriptions. Each change is published as a `HeartbeatEvent`, which
    /// makes gateways refresh their routes.
    @Bean
    @ConditionalOnMissingBean
    ServiceViews althingServiceViews(Althing althing, AlthingProperties properties, ApplicationEventPublisher events) {
        AlthingProperties.Discovery discovery = properties.discovery();
        SubscriptionOptions options = new SubscriptionOptions(
                discovery.zone(), discovery.warmUp(), discovery.snapshots(), discovery.datacenters());
        return new ServiceViews(
                althing.services(),
                options,
                view -> events.publishEvent(new HeartbeatEvent(view, view.service() + " " + view.revision())));
    }

    @Bean
    @ConditionalOnMissingBean
    AlthingDiscoveryClient althingDiscoveryClient(ServiceViews views) {
        return new AlthingDiscoveryClient(views);
    }

    /// Adds the reactive discovery client if Reactor is on the class path.
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(Flux.class)
    static class Reactive {
        @Bean
        @ConditionalOnMissingBean
        AlthingReactiveDiscoveryClient althingReactiveDiscoveryClient(Althing althing, ServiceViews views) {
            return new AlthingReactiveDiscoveryClient(views, althing.services());
        }
    }
}
