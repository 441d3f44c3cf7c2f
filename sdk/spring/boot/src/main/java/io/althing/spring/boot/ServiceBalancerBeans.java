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

/// The load balancer beans that Spring Cloud creates for each service, in a separate child context.
/// The application's own context must not contain them. This class therefore has no annotation that
/// a component scan finds, and is not nested in a configuration class.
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
