package io.althing.spring.boot;

import io.althing.client.Althing;
import io.althing.spring.json.JsonCodec;
import io.althing.spring.messaging.ListenerMethods;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.context.annotation.Bean;

/// Enables methods that receive messages with `@AlthingListener`.
@AutoConfiguration(after = AlthingAutoConfiguration.class)
@ConditionalOnBean(Althing.class)
public final class AlthingListenerAutoConfiguration {
    /// Static, so that this configuration is not created before other bean post-processors.
    @Bean
    static ListenerMethods althingListenerMethods(ObjectProvider<Althing> althing, ObjectProvider<JsonCodec> json) {
        return new ListenerMethods(althing::getObject, () -> json.getIfAvailable(() -> JsonCodec.MISSING));
    }
}
