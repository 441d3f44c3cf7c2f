package io.althing.client.config;

import org.jspecify.annotations.Nullable;

/// The settings of a namespace. They apply for every [ConfigName#cluster()].
///
/// @param isPublic whether other applications' namespaces with the same name inherit from this
///     namespace
/// @param parent the namespace from which missing items are inherited; null for none
/// @param approvals the number of users who must approve a draft before its release
/// @param releasesKept the minimum number of releases that the history keeps; 0 to keep all
/// @param schema a JSON Schema that files must satisfy; empty for none
public record ConfigSettings(
        String description,
        boolean isPublic,
        @Nullable ConfigName parent,
        int approvals,
        int releasesKept,
        String schema) {}
