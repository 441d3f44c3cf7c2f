package io.althing.feature.kubernetes.state;

/// The key of an object. Objects are ordered by resource, then by namespace, then by name.
///
/// @param group empty for the core group
/// @param namespace empty for a kind without namespaces
public record StoredKey(String group, String plural, String namespace, String name) {
    /// Returns the key of the Namespace that contains this object.
    public StoredKey ofNamespace() {
        return new StoredKey("", "namespaces", "", namespace);
    }

    /// Returns `deployments.apps`, or `pods` in the core group.
    public String resource() {
        return group.isEmpty() ? plural : plural + "." + group;
    }

    /// Returns `deployments.apps/default/web`, or `nodes/a` for a kind without namespaces.
    public String path() {
        return resource() + (namespace.isEmpty() ? "/" : "/" + namespace + "/") + name;
    }
}
