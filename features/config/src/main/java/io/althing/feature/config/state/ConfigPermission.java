package io.althing.feature.config.state;

import io.althing.feature.config.state.model.NamespaceId;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;

/// What users are allowed to do with a namespace. Each is a key with the path of the namespace, so
/// that a role can contain an application or an environment as a prefix.
public enum ConfigPermission {
    /// Read: get releases and their history, and report them. Write: release, roll back, remove,
    /// and start and end canaries.
    RELEASES("config/"),
    /// Read: see the draft. Write: edit it.
    DRAFT("config-draft/"),
    /// Write: approve and reject drafts.
    REVIEW("config-review/"),
    /// Read and write: the rules of the namespace.
    SETTINGS("config-settings/"),
    /// Read: get secrets in the clear, as programs need them.
    SECRETS("config-secrets/");

    private final String prefix;

    ConfigPermission(String prefix) {
        this.prefix = prefix;
    }

    /// Returns the key that a caller must be allowed to read or write.
    public Bytes key(NamespaceId namespace) {
        return keyOfPath(namespace.path());
    }

    /// The same for a [NamespaceId#path].
    public Bytes keyOfPath(String path) {
        return Bytes.utf8(prefix + path);
    }

    /// Returns the keys of all namespaces whose paths begin with these names.
    KeyRange allOf(String... names) {
        return KeyRange.prefix(Bytes.utf8(prefix + String.join("/", names) + "/"));
    }
}
