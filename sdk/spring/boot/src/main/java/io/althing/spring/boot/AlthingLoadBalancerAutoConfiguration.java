package io.althing.spring.boot;

import io.althing.spring.discovery.ServiceViews;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.cloud.loadbalancer.core.ReactorLoadBalancer;

/// Configures Spring Cloud's load balancer to pick from the local instance lists that the cluster
/// keeps up to date.
@AutoConfiguration(after = AlthingDiscoveryAutoConfiguration.class)
@ConditionalOnClass(ReactorLoadBalancer.class)
@ConditionalOnBean(ServiceViews.class)
@ConditionalOnBooleanProperty(name = "althing.discovery.load-balancer", matchIfMissing = true)
@LoadBalancerClients(defaultConfiguration = ServiceBalancerBeans.class)
public final class AlthingLoadBalancerAutoConfiguration {}
