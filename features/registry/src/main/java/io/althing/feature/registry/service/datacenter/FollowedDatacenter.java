package io.althing.feature.registry.service.datacenter;

import io.althing.client.rpc.ClientSettings;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Another cluster whose services are copied.
///
/// @param name of its data centre, in lower case
/// @param endpoints of its members: `http` or `https` with host and port
/// @param login the user in that cluster; null for none
/// @param authorities those that its certificates must be from, PEM; null for those of the JDK
/// @param certificate shown to it, PEM; null for none
/// @param key of the certificate, PEM
/// @param consulUrl where it serves Consul's HTTP API, for requests that are passed on; null if they
///     cannot be
record FollowedDatacenter(
        String name,
        List<URI> endpoints,
        ClientSettings.@Nullable Login login,
        @Nullable Path authorities,
        @Nullable Path certificate,
        @Nullable Path key,
        @Nullable URI consulUrl) {
    FollowedDatacenter {
        endpoints = List.copyOf(endpoints);
    }
}
