package io.althing.spring.boot;

import io.althing.client.Althing;
import io.althing.client.discovery.HealthCheck;
import io.althing.client.discovery.InstanceOptions;
import io.althing.spring.discovery.AlthingAutoServiceRegistration;
import io.althing.spring.discovery.AlthingRegistration;
import io.althing.spring.discovery.AlthingServiceRegistry;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.web.server.WebServer;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.RegistrationLifecycle;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.cloud.commons.util.InetUtilsProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/// Registers the application in the cluster's service registry. It backs off if another Spring
/// Cloud registry already registers the application, because Spring Cloud allows only one.
@AutoConfiguration(
        after = AlthingAutoConfiguration.class,
        afterName = {
            "com.alibaba.cloud.nacos.registry.NacosServiceRegistryAutoConfiguration",
            "org.springframework.cloud.consul.serviceregistry.ConsulAutoServiceRegistrationAutoConfiguration",
            "org.springframework.cloud.netflix.eureka.EurekaClientAutoConfiguration",
            "org.springframework.cloud.zookeeper.serviceregistry.ZookeeperAutoServiceRegistrationAutoConfiguration"
        },
        beforeName = "org.springframework.cloud.client.serviceregistry.AutoServiceRegistrationAutoConfiguration")
@ConditionalOnClass({ServiceRegistry.class, WebServer.class})
@ConditionalOnBean(Althing.class)
public final class AlthingRegistrationAutoConfiguration {
    private static final String NAME = "spring.application.name";

    @Bean
    @ConditionalOnMissingBean
    AlthingServiceRegistry althingServiceRegistry(Althing althing, AlthingProperties properties) {
        return new AlthingServiceRegistry(
                althing.services(), properties.registration().drainTimeout());
    }

    @Bean
    @ConditionalOnMissingBean(AutoServiceRegistration.class)
    @ConditionalOnBooleanProperty(name = "althing.registration.enabled", matchIfMissing = true)
    @ConditionalOnBooleanProperty(
            name = "spring.cloud.service-registry.auto-registration.enabled",
            matchIfMissing = true)
    AlthingAutoServiceRegistration althingAutoServiceRegistration(
            ApplicationContext context,
            AlthingServiceRegistry registry,
            AlthingProperties properties,
            ObjectProvider<RegistrationLifecycle<AlthingRegistration>> lifecycles,
            ObjectProvider<InetUtils> addresses) {
        AlthingProperties.Registration configured = properties.registration();
        return new AlthingAutoServiceRegistration(
                context,
                registry,
                lifecycles.orderedStream().toList(),
                port -> instance(configured, context.getEnvironment(), host(configured, addresses), port),
                configured);
    }

    private static String host(AlthingProperties.Registration configured, ObjectProvider<InetUtils> addresses) {
        String host = configured.host();
        return host == null
                ? addresses
                        .getIfAvailable(() -> new InetUtils(new InetUtilsProperties()))
                        .findFirstNonLoopbackHostInfo()
                        .getIpAddress()
                : host;
    }

    private static AlthingRegistration instance(
            AlthingProperties.Registration configured, Environment environment, String host, int serverPort) {
        String named = configured.service();
        String service = named == null ? environment.getProperty(NAME, "application") : named;
        int port = configured.port() == 0 ? serverPort : configured.port();
        InstanceOptions options = InstanceOptions.of(service, host, port)
                .weight(configured.weight())
                .tags(configured.tags())
                .ttl(configured.ttl());
        for (Map.Entry<String, String> label : configured.labels().entrySet()) {
            options = options.label(label.getKey(), label.getValue());
        }
        AlthingRegistration registration = new AlthingRegistration(service, host, port, configured.labels(), options);
        String path = configured.healthPath();
        return path == null
                ? registration
                : new AlthingRegistration(
                        service,
                        host,
                        port,
                        configured.labels(),
                        options.check(HealthCheck.http(
                                registration.getUri().resolve(path).toString())));
    }
}
