package io.althing.spring.boot;

import io.althing.client.Althing;
import io.althing.client.coordination.Session;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Scope;
import org.springframework.core.env.Environment;

/// Creates the client from the `althing.*` properties. Unless `althing.fail-fast` is set, the
/// client connects on its first request, so the application can start while the cluster is down.
@AutoConfiguration(after = SslAutoConfiguration.class)
@ConditionalOnBooleanProperty(name = "althing.enabled", matchIfMissing = true)
@EnableConfigurationProperties(AlthingProperties.class)
public final class AlthingAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean
    AlthingConnectionDetails althingConnectionDetails(AlthingProperties properties) {
        return new PropertiesConnectionDetails(properties);
    }

    /// Creates the client. Spring closes it after all beans that use it, which releases any locks
    /// that are still held.
    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    Althing althing(
            AlthingProperties properties,
            AlthingConnectionDetails details,
            Environment environment,
            ObjectProvider<SslBundles> bundles,
            ObjectProvider<AlthingOptionsCustomizer> customizers) {
        AlthingClientFactory althingClientFactory =
                new AlthingClientFactory(properties, details, new SessionLabel(properties, environment), bundles);
        return althingClientFactory.connect(customizers.orderedStream().toList());
    }

    /// Provides the client's default session. A lost session is replaced, so inject an
    /// `ObjectProvider` to get the current one. Beans must not close the session.
    @Bean(destroyMethod = "")
    @Scope(ConfigurableBeanFactory.SCOPE_PROTOTYPE)
    @ConditionalOnMissingBean
    Session althingSession(Althing althing) {
        return althing.sessions().defaultSession().await();
    }
}
