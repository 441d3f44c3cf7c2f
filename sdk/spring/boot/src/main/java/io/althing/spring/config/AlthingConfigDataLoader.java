package io.althing.spring.config;

import java.util.ArrayList;
import java.util.List;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataResourceNotFoundException;

/// Loads a namespace as one property source per environment. Environments that have no file yet are
/// subscribed to as well, because a file may be released later.
final class AlthingConfigDataLoader implements ConfigDataLoader<AlthingConfigDataResource> {
    @Override
    public ConfigData load(ConfigDataLoaderContext context, AlthingConfigDataResource resource) {
        ImportedConfigs configs = resource.configs();
        List<LivePropertySource> sources = new ArrayList<>();
        for (String environment : resource.environments()) {
            sources.add(configs.follow(resource, environment));
        }
        if (!resource.mayBeMissing() && sources.stream().noneMatch(LivePropertySource::isReleased)) {
            configs.close();
            throw new ConfigDataResourceNotFoundException(resource);
        }
        // The last property source has the highest priority.
        return new ConfigData(sources, ConfigData.Option.IGNORE_IMPORTS, ConfigData.Option.IGNORE_PROFILES);
    }
}
