package io.althing.spring.boot;

import io.althing.spring.discovery.AlthingInstanceListSupplier;
import io.althing.spring.discovery.AlthingLoadBalancer;
import io.althing.spring.discovery.ServiceViews;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.loadbalancer.core.ReactorLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/// The beans of each service, in a context of its own. The application's context must not have them,
/// so this class has no annotation that a scan finds, and is not nested in a configuration.
class ServiceBalancerBeans {
    @Bean
    @ConditionalOnMissingBean
    ServiceInstanceListSupplier althingInstanceListSupplier(Environment environment, ServiceViews views) {
        return new AlthingInstanceListSupplier(LoadBalancerClientFactory.getName(environment), views);
    }

    @Bean
    @ConditionalOnMissingBean
    ReactorLoadBalancer<ServiceInstance> althingLoadBalancer(Environment environment, ServiceViews views) {
        return new AlthingLoadBalancer(LoadBalancerClientFactory.getName(environment), views);
    }
}
