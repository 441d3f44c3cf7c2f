package io.althing.feature.registry.service.datacenter;

import io.althing.client.rpc.ClientSettings;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The settings for connecting to another cluster whose services are copied.
///
/// @param name the name of its data centre, in lower case
/// @param endpoints the `http` or `https` URLs of its members, with host and port
/// @param login the user and password in that cluster; null to connect without a login
/// @param authorities a PEM file with the certificate authorities to trust; null to trust those of
///     the JDK
/// @param certificate a PEM file with the client certificate to present; null for none
/// @param key a PEM file with the private key of that certificate
/// @param consulUrl the URL of its Consul HTTP API, to which requests are forwarded; null if
///     requests cannot be forwarded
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
