package io.althing.spring.config;

import io.althing.spring.boot.AlthingClientFactory;
import io.althing.spring.boot.AlthingProperties;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;

/// Finds what `althing:`, `althing:APPLICATION` or `althing:APPLICATION/NAMESPACE` names. Profiles
/// are environments.
final class AlthingConfigDataLocationResolver implements ConfigDataLocationResolver<AlthingConfigDataResource> {
    private static final String PREFIX = "althing:";
    private static final String DEFAULT = "default";
    private static final String APPLICATION = "application";

    private @Nullable ImportedConfigs configs;

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(PREFIX);
    }

    /// All depends on the profiles.
    @Override
    public List<AlthingConfigDataResource> resolve(
            ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return List.of();
    }

    @Override
    public List<AlthingConfigDataResource> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        String[] names = location.getNonPrefixedValue(PREFIX).split("/", 2);
        String application = names[0].isEmpty()
                ? context.getBinder()
                        .bind("spring.application.name", String.class)
                        .orElse(APPLICATION)
                : names[0];
        List<String> environments = new ArrayList<>(List.of(DEFAULT));
        profiles.getAccepted().stream().filter(each -> !each.equals(DEFAULT)).forEach(environments::add);
        return List.of(new AlthingConfigDataResource(
                configs(context),
                application,
                names.length > 1 ? names[1] : APPLICATION,
                environments,
                location.isOptional()));
    }

    /// Spring Boot has one resolver for all imports of an application, so they share a client.
    private ImportedConfigs configs(ConfigDataLocationResolverContext context) {
        if (configs == null) {
            AlthingProperties properties = context.getBinder().bindOrCreate("althing", AlthingProperties.class);
            configs = new ImportedConfigs(AlthingClientFactory.beforeContext(properties), properties);
        }
        return configs;
    }
}
