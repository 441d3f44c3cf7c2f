package io.althing.protocol.nacos.naming;

import com.alibaba.nacos.api.common.Constants;
import org.jspecify.annotations.Nullable;

/// A service as Nacos names it.
///
/// @param namespace `public` for the public one
public record ServiceId(String namespace, String group, String name) {
    private static final String SEPARATOR = Constants.SERVICE_INFO_SPLITER;

    /// The service of a request.
    ///
    /// @param namespace null or empty for the public one
    /// @param group null or empty for the default group
    /// @param name may have the group in front: `group@@name`
    /// @throws IllegalArgumentException if there is no name, or an `@` could be taken for a part of
    ///     the separator. Nacos refuses such names, too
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

    /// The service that has this name in the registry.
    static ServiceId ofRegistry(String name) {
        String[] parts = name.split(SEPARATOR, -1);
        return parts.length == 3
                ? new ServiceId(parts[0], parts[1], parts[2])
                : new ServiceId(Constants.DEFAULT_NAMESPACE_ID, Constants.DEFAULT_GROUP, name);
    }

    /// Its name in the registry. That of a service in the public namespace and the default group is
    /// the same for Consul's clients, DNS and the SDK.
    String registryName() {
        return namespace.equals(Constants.DEFAULT_NAMESPACE_ID) && group.equals(Constants.DEFAULT_GROUP)
                ? name
                : String.join(SEPARATOR, namespace, group, name);
    }

    /// As instances name their service.
    public String groupedName() {
        return group + SEPARATOR + name;
    }
}
