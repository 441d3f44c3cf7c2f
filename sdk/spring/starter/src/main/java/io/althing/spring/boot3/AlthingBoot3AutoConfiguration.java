package io.althing.spring.boot3;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.althing.client.Althing;
import io.althing.spring.boot.AlthingAutoConfiguration;
import io.althing.spring.boot.AlthingJsonAutoConfiguration;
import io.althing.spring.boot.AlthingProperties;
import io.althing.spring.json.JsonCodec;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.BootstrapContext;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.support.locks.LockRegistry;

/// Health, locks and JSON for Spring Boot 3.5. Spring Boot 4 has its [BootstrapContext] in another
/// package, so it skips this class.
@AutoConfiguration(after = AlthingAutoConfiguration.class, before = AlthingJsonAutoConfiguration.class)
@ConditionalOnClass(BootstrapContext.class)
@ConditionalOnBean(Althing.class)
public final class AlthingBoot3AutoConfiguration {
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ConditionalOnEnabledHealthIndicator.class)
    @ConditionalOnEnabledHealthIndicator("althing")
    static class WithActuator {
        @Bean
        @ConditionalOnMissingBean(name = "althingHealthIndicator")
        Boot3HealthIndicator althingHealthIndicator(Althing althing, AlthingProperties properties) {
            return new Boot3HealthIndicator(
                    althing, properties.health().timeout(), properties.health().grace());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockRegistry.class)
    @ConditionalOnBooleanProperty(name = "althing.lock-registry.enabled", matchIfMissing = true)
    static class WithIntegration {
        @Bean
        @ConditionalOnMissingBean(LockRegistry.class)
        Boot3LockRegistry althingLockRegistry(Althing althing, AlthingProperties properties) {
            return new Boot3LockRegistry(
                    althing.locks(), properties.lockRegistry().prefix());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ObjectMapper.class)
    static class WithJackson {
        @Bean
        @ConditionalOnMissingBean
        JsonCodec althingJsonCodec(ObjectProvider<ObjectMapper> mapper) {
            return new Jackson2Codec(mapper.getIfUnique(() -> new ObjectMapper().findAndRegisterModules()));
        }
    }
}
