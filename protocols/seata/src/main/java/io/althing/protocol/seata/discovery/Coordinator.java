package io.althing.protocol.seata.discovery;

import io.althing.platform.address.AdvertisedPort;
import java.util.List;
import java.util.Set;

/// Describes how this member is advertised to Seata's clients as a transaction coordinator.
///
/// @param cluster the cluster name to which clients map their transaction groups
/// @param nacosServices the service names under which the member is registered for Nacos clients
public record Coordinator(Set<Registry> registries, String cluster, List<String> nacosServices, AdvertisedPort port) {
    /// The service that Seata's clients look for in Nacos by default.
    public static final String SERVICE = "seata-server";

    /// The beginning of the names of the registry's nodes that hold the members' instances.
    public static final String NODE_PREFIX = "seata-";

    /// The prefix for Nacos' default namespace and group. The registry stores such services without
    /// the prefix.
    private static final String PUBLIC_DEFAULT = "public@@DEFAULT_GROUP@@";

    public static String parseCluster(String value) {
        if (!value.matches("[0-9A-Za-z_-]{1,64}")) {
            throw new IllegalArgumentException("must have 1 to 64 letters, digits, - and _, not \"" + value + "\"");
        }
        return value;
    }

    public static List<String> parseServices(String value) {
        List<String> names = List.of(value.split(",", -1));
        if (!names.stream().allMatch(name -> name.matches("[^@ ]{1,128}@@[^@ ]{1,128}@@[^@ ]{1,128}"))) {
            throw new IllegalArgumentException(
                    "must be NAMESPACE@@GROUP@@NAME, comma-separated, not \"" + value + "\"");
        }
        return names.stream()
                .map(name -> name.startsWith(PUBLIC_DEFAULT) ? name.substring(PUBLIC_DEFAULT.length()) : name)
                .toList();
    }
}
