package io.althing.feature.config.state.model;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Limit;
import org.jspecify.annotations.Nullable;

/// The settings of a namespace. They apply to the namespace in all clusters.
///
/// @param isPublic whether the namespaces with the same name in other applications inherit from
///     this one, within the same organisation and environment
/// @param parent the namespace to inherit from, or null. The parent's items apply where this
///     namespace has no such item. If this namespace has no file at all, the parent's file applies
/// @param approvals how many users must approve a draft before it can be released
/// @param releasesKept how many of the latest releases the history keeps at least; 0 keeps all
/// @param schema a JSON Schema that files must comply with; empty for none
public record NamespaceSettings(
        String description,
        boolean isPublic,
        @Nullable NamespaceId parent,
        int approvals,
        int releasesKept,
        String schema)
        implements Validated {
    @Limit(
            of = "releases of a namespace, unless its settings say otherwise",
            per = Limit.Per.OWNER,
            beyond = "the oldest is deleted",
            harmless = "the audit log keeps who made it")
    private static final int RELEASES_KEPT_DEFAULT = 1_000;

    /// The settings of a namespace that has no stored settings.
    public static final NamespaceSettings DEFAULT =
            new NamespaceSettings("", false, null, 0, RELEASES_KEPT_DEFAULT, "");

    @Limit(of = "JSON Schema of a namespace", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    private static final int TEXT_LENGTH_MAX = 64 << 10;

    /// Returns whether the settings affect clients or future releases while the namespace has no
    /// file.
    public boolean applyWithoutFile() {
        return isPublic || parent != null || approvals > 0 || !schema.isEmpty();
    }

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
