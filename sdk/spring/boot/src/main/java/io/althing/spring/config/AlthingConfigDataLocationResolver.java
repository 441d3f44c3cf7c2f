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

/// Resolves the import locations `althing:`, `althing:APPLICATION` and
/// `althing:APPLICATION/NAMESPACE`. Each active Spring profile selects the environment with the
/// same name.
final class AlthingConfigDataLocationResolver implements ConfigDataLocationResolver<AlthingConfigDataResource> {
    private static final String PREFIX = "althing:";
    private static final String DEFAULT = "default";
    private static final String APPLICATION = "application";

    private @Nullable ImportedConfigs configs;

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(PREFIX);
    }

    /// Returns nothing, because all locations are resolved in `resolveProfileSpecific`, once the
    /// profiles are known.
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

    /// Returns the object that all imports share, so that they use one client. Spring Boot uses one
    /// resolver for all imports of an application.
    private ImportedConfigs configs(ConfigDataLocationResolverContext context) {
        if (configs == null) {
            AlthingProperties properties = context.getBinder().bindOrCreate("althing", AlthingProperties.class);
            configs = new ImportedConfigs(AlthingClientFactory.beforeContext(properties), properties);
        }
        return configs;
    }
}
