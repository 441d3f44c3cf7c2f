package io.althing.protocol.nacos.naming;

import com.alibaba.nacos.api.common.Constants;
import org.jspecify.annotations.Nullable;

/// Identifies a service in Nacos' terms.
///
/// @param namespace the Nacos namespace; `public` for the public namespace
public record ServiceId(String namespace, String group, String name) {
    private static final String SEPARATOR = Constants.SERVICE_INFO_SPLITER;

    /// Parses the service that a request names.
    ///
    /// @param namespace the Nacos namespace; null or empty for the public namespace
    /// @param group the group; null or empty for the default group
    /// @param name the service name, optionally prefixed with the group as in `group@@name`
    /// @throws IllegalArgumentException if the name is empty, or if an `@` could be mistaken for a
    ///     part of the separator. Nacos refuses such names too
    public static ServiceId of(@Nullable String namespace, @Nullable String group, @Nullable String name) {
        String given = name == null ? "" : name;
        int end = given.indexOf(SEPARATOR);
        String bare = end < 0 ? given : given.substring(end + SEPARATOR.length());
        if (bare.isBlank() || bare.startsWith("@") || bare.contains(SEPARATOR)) {
            throw new IllegalArgumentException(
                    "the name of the service is empty, begins with @, or has @@ in it: \"" + given + "\"");
        }
        String groupOrDefault = group == null || group.isBlank() ? Constants.DEFAULT_GROUP : group;
        var service = new ServiceId(namespace(namespace), end < 0 ? groupOrDefault : given.substring(0, end), bare);
        if (service.group.isEmpty() || service.group.contains("@") || service.namespace.contains("@")) {
            throw new IllegalArgumentException("a namespace and a group need names without @, not \""
                    + service.namespace + "\" and \"" + service.group + "\"");
        }
        return service;
    }

    static String namespace(@Nullable String given) {
        return given == null || given.isBlank() ? Constants.DEFAULT_NAMESPACE_ID : given;
    }

    /// Parses the name that a service has in the registry. This is the inverse of [#registryName].
    static ServiceId ofRegistry(String name) {
        String[] parts = name.split(SEPARATOR, -1);
        return parts.length == 3
                ? new ServiceId(parts[0], parts[1], parts[2])
                : new ServiceId(Constants.DEFAULT_NAMESPACE_ID, Constants.DEFAULT_GROUP, name);
    }

    /// Returns the name of this service in the registry. A service in the public namespace and the
    /// default group keeps its plain name, so Consul's clients, DNS and the SDK find it under the
    /// same name.
    public String registryName() {
        return namespace.equals(Constants.DEFAULT_NAMESPACE_ID) && group.equals(Constants.DEFAULT_GROUP)
                ? name
                : String.join(SEPARATOR, namespace, group, name);
    }

    /// Returns `group@@name`, the form in which a Nacos instance names its service.
    public String groupedName() {
        return group + SEPARATOR + name;
    }
}
