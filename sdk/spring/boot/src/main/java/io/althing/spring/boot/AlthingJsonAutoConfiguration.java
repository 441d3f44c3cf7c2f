package io.althing.spring.boot;

import io.althing.client.Althing;
import io.althing.spring.json.Jackson3Codec;
import io.althing.spring.json.JsonCodec;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import tools.jackson.databind.json.JsonMapper;

/// Provides a [JsonCodec] that uses the application's Jackson 3 mapper.
@AutoConfiguration(after = AlthingAutoConfiguration.class)
@ConditionalOnBean(Althing.class)
@ConditionalOnClass(JsonMapper.class)
public final class AlthingJsonAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean
    JsonCodec althingJsonCodec(ObjectProvider<JsonMapper> mapper) {
        return new Jackson3Codec(mapper.getIfAvailable(JsonMapper::shared));
    }
}
