package io.althing.feature.config.state;

import io.althing.feature.config.state.model.NamespaceId;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;

/// The kinds of permission that a user can have for a namespace. Each is the read or write
/// permission for a key that consists of a prefix and the namespace's path. So a role can cover a
/// whole application or environment with one key prefix.
public enum ConfigPermission {
    /// Read access allows getting releases and their history, and reporting them. Write access
    /// allows releasing, rolling back and removing the file, and starting and ending canaries.
    RELEASES("config/"),
    /// Read access allows seeing the draft. Write access allows editing it.
    DRAFT("config-draft/"),
    /// Write access allows approving and rejecting drafts.
    REVIEW("config-review/"),
    /// Read access allows seeing the namespace's settings. Write access allows changing them.
    SETTINGS("config-settings/"),
    /// Read access allows getting secrets as plain text, which programs need.
    SECRETS("config-secrets/");

    private final String prefix;

    ConfigPermission(String prefix) {
        this.prefix = prefix;
    }

    /// Returns the key for which a caller needs read or write access in order to have this
    /// permission for the namespace.
    public Bytes key(NamespaceId namespace) {
        return keyOfPath(namespace.path());
    }

    /// Returns the same key as [#key], for a namespace that is given by its [NamespaceId#path].
    public Bytes keyOfPath(String path) {
        return Bytes.utf8(prefix + path);
    }

    /// Returns the range of this permission's keys for all namespaces whose paths begin with these
    /// names.
    public KeyRange allOf(String... names) {
        return KeyRange.prefix(Bytes.utf8(prefix + String.join("/", names) + "/"));
    }
}
