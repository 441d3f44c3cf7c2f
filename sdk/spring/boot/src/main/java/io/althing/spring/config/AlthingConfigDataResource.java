package io.althing.spring.config;

import java.util.List;
import org.springframework.boot.context.config.ConfigDataResource;

/// A namespace in the environments of the active profiles.
final class AlthingConfigDataResource extends ConfigDataResource {
    private final ImportedConfigs configs;
    private final String application;
    private final String namespace;
    private final List<String> environments;
    private final boolean isOptional;

    /// Describes an import.
    ///
    /// @param environments the environments to read; later ones take precedence
    /// @param isOptional whether the application may start without this configuration
    AlthingConfigDataResource(
            ImportedConfigs configs,
            String application,
            String namespace,
            List<String> environments,
            boolean isOptional) {
        super(isOptional);
        this.configs = configs;
        this.application = application;
        this.namespace = namespace;
        this.environments = List.copyOf(environments);
        this.isOptional = isOptional;
    }

    ImportedConfigs configs() {
        return configs;
    }

    String application() {
        return application;
    }

    String namespace() {
        return namespace;
    }

    List<String> environments() {
        return environments;
    }

    boolean mayBeMissing() {
        return isOptional;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof AlthingConfigDataResource && toString().equals(other.toString());
    }

    @Override
    public int hashCode() {
        return toString().hashCode();
    }

    @Override
    public String toString() {
        return "the Althing namespace " + namespace + " of the application " + application + " in the environments "
                + String.join(", ", environments);
    }
}
