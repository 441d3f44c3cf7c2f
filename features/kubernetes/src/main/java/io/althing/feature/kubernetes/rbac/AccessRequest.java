package io.althing.feature.kubernetes.rbac;

import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;

/// An action that a user wants to perform, to be checked against permissions. When the permissions
/// of a role are checked for escalation, each part can be `*`.
///
/// @param namespace the namespace; empty for a cluster-scoped kind, and for all namespaces
/// @param name the name of the object; empty for all objects
/// @param path the URL path of a request that is not about a resource; otherwise empty
public record AccessRequest(
        String verb, String group, String plural, String subresource, String namespace, String name, String path) {
    public AccessRequest(String verb, String group, String plural, String subresource, String namespace, String name) {
        this(verb, group, plural, subresource, namespace, name, "");
    }

    public static AccessRequest of(String verb, ApiResource type, String namespace, String name) {
        return new AccessRequest(verb, type.group(), type.plural(), "", namespace, name);
    }

    public static AccessRequest ofPath(String verb, String path) {
        return new AccessRequest(verb, "", "", "", "", "", path);
    }

    /// Returns the resource as rules name it, such as `pods/log`.
    public String resource() {
        return subresource.isEmpty() ? plural : plural + "/" + subresource;
    }

    /// A request through `proxy` never counts as a read, because it can do whatever the pod does for it.
    boolean isRead() {
        return (verb.equals("get") || verb.equals("list") || verb.equals("watch")) && !subresource.equals("proxy");
    }

    /// Returns the 403 error for a user who may not perform this action.
    public ApiStatusException refusal(String user) {
        String cannot = "User \"" + user + "\" cannot " + verb;
        if (!path.isEmpty()) {
            return new ApiStatusException(403, "Forbidden", "forbidden: " + cannot + " path \"" + path + "\"");
        }
        String scope = namespace.isEmpty() ? "at the cluster scope" : "in the namespace \"" + namespace + "\"";
        return ApiStatusException.forbidden(
                new ApiResource(group, "", plural, "", false),
                name,
                cannot + " resource \"" + resource() + "\" in API group \"" + group + "\" " + scope);
    }
}
