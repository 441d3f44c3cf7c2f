package io.althing.spring.boot;

import io.althing.client.Althing;
import io.althing.client.discovery.ServiceNameResolvers;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/// Lets channels of gRPC use targets such as `althing:///orders`.
@AutoConfiguration(after = AlthingAutoConfiguration.class)
@ConditionalOnBean(Althing.class)
@ConditionalOnBooleanProperty(name = "althing.discovery.enabled", matchIfMissing = true)
public final class AlthingNameResolverAutoConfiguration {
    /// Installs the name resolver. Beans that open gRPC channels must depend on this bean.
    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    ServiceNameResolvers althingNameResolvers(Althing althing) {
        return ServiceNameResolvers.install(althing.services());
    }
}
