package io.althing.feature.config.state.model;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Limit;
import org.jspecify.annotations.Nullable;

/// Rules of a namespace. They apply to it in all clusters.
///
/// @param isPublic whether a namespace with the same name of another application inherits from it,
///     within the organisation and environment
/// @param parent whose items apply where the namespace has none; if it has no file at all, it has
///     the file of the parent. Null for none
/// @param approvals how many users must approve a draft before its release
/// @param releasesKept how many releases the history has at least; 0 for all
/// @param schema a JSON Schema that files must comply with; empty for none
public record NamespaceSettings(
        String description,
        boolean isPublic,
        @Nullable NamespaceId parent,
        int approvals,
        int releasesKept,
        String schema)
        implements Validated {
    public static final NamespaceSettings DEFAULT = new NamespaceSettings("", false, null, 0, 0, "");

    @Limit(of = "JSON Schema of a namespace", unit = Limit.Unit.CHARACTERS)
    private static final int TEXT_LENGTH_MAX = 64 << 10;

    @Override
    public void validate() {
        if (approvals < 0 || releasesKept < 0) {
            throw new IllegalArgumentException("the numbers of approvals and kept releases must be 0 or more");
        }
        if (description.length() > TEXT_LENGTH_MAX || schema.length() > TEXT_LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "description and schema must have at most " + TEXT_LENGTH_MAX + " characters each");
        }
    }
}
