package io.althing.stacks.provider;

import java.util.Map;
import java.util.Optional;

/// The schemas of a provider's configuration, and of its resources and data sources by type.
public record ProviderSchema(
        BlockSchema provider, Map<String, BlockSchema> resources, Map<String, BlockSchema> dataSources) {
    /// Returns the schema of a resource type.
    ///
    /// @throws ProviderException if there is none
    public BlockSchema resource(String type) {
        return Optional.ofNullable(resources.get(type))
                .orElseThrow(() -> new ProviderException("the provider has no resource type " + type));
    }

    /// Returns the schema of a data source.
    ///
    /// @throws ProviderException if there is none
    public BlockSchema dataSource(String type) {
        return Optional.ofNullable(dataSources.get(type))
                .orElseThrow(() -> new ProviderException("the provider has no data source " + type));
    }
}
