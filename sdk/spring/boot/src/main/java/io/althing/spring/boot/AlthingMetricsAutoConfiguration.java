package io.althing.spring.boot;

import io.althing.client.Althing;
import io.althing.client.metrics.MicrometerMeter;
import io.althing.spring.actuate.ClientMetrics;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/// Registers the client's metrics in the application's meter registry.
@AutoConfiguration(
        after = AlthingAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration",
            // The same class in Spring Boot 3.
            "org.springframework.boot.actuate.autoconfigure.metrics.CompositeMeterRegistryAutoConfiguration"
        })
@ConditionalOnClass(MeterRegistry.class)
@ConditionalOnBean(MeterRegistry.class)
@ConditionalOnBooleanProperty(name = "althing.metrics.enabled", matchIfMissing = true)
public final class AlthingMetricsAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean(name = "althingRequestMeter")
    AlthingOptionsCustomizer althingRequestMeter(MeterRegistry registry) {
        return options -> options.meter(new MicrometerMeter(registry));
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBean(Althing.class)
    static final class Gauges {
        @Bean
        @ConditionalOnMissingBean
        ClientMetrics althingClientMetrics(Althing althing) {
            return new ClientMetrics(althing);
        }
    }
}
