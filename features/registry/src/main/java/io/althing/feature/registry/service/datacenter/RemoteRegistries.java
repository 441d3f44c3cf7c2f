package io.althing.feature.registry.service.datacenter;

import io.althing.api.v1.ReadRegistryRequest;
import io.althing.api.v1.ReadRegistryResponse;
import java.util.List;
import java.util.concurrent.CompletionStage;

/// Gives access to the registries of the data centres that this member follows. These are other
/// clusters, or simulations of them.
public interface RemoteRegistries {
    /// Returns the names of the data centres.
    List<String> names();

    /// Sends a request to a data centre. The result fails within seconds if that cluster does not
    /// respond or rejects the request.
    CompletionStage<ReadRegistryResponse> read(String datacenter, ReadRegistryRequest request);
}
