package io.althing.feature.kubernetes.state;

/// The key of an object in the store. Objects are ordered by resource, then by namespace, then by
/// name.
///
/// @param group the API group; empty for the core group
/// @param namespace the namespace; empty for a cluster-scoped kind
public record StoredKey(String group, String plural, String namespace, String name) {
    /// Returns the key of the Namespace that contains this object.
    public StoredKey ofNamespace() {
        return new StoredKey("", "namespaces", "", namespace);
    }

    /// Returns the plural with its group, such as `deployments.apps`, or `pods` in the core group.
    public String resource() {
        return group.isEmpty() ? plural : plural + "." + group;
    }

    /// Returns the key as a path, such as `deployments.apps/default/web`, or `nodes/a` for a
    /// cluster-scoped kind.
    public String path() {
        return resource() + (namespace.isEmpty() ? "/" : "/" + namespace + "/") + name;
    }
}
