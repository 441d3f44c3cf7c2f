package io.althing.client.config;

import io.althing.api.v1.NamespaceSettings;
import org.jspecify.annotations.Nullable;

/// The settings of a namespace. They apply to it in all clusters.
///
/// @param isPublic whether namespaces with the same name of other applications inherit from it
/// @param parent whose items apply where the namespace has none; null for none
/// @param approvals how many users must approve a draft before its release
/// @param releasesKept how many releases the history has at least; 0 for all
/// @param schema a JSON Schema that files must comply with; empty for none
public record ConfigSettings(
        String description,
        boolean isPublic,
        @Nullable ConfigName parent,
        int approvals,
        int releasesKept,
        String schema) {
    static ConfigSettings of(NamespaceSettings wire) {
        return new ConfigSettings(
                wire.getDescription(),
                wire.getPublic(),
                wire.hasParent() ? ConfigName.of(wire.getParent()) : null,
                wire.getApprovals(),
                wire.getReleasesKept(),
                wire.getSchema());
    }

    NamespaceSettings toWire() {
        NamespaceSettings.Builder wire = NamespaceSettings.newBuilder()
                .setDescription(description)
                .setPublic(isPublic)
                .setApprovals(approvals)
                .setReleasesKept(releasesKept)
                .setSchema(schema);
        return (parent == null ? wire : wire.setParent(parent.toWire())).build();
    }
}
