package io.althing.feature.registry.service.datacenter;

import io.althing.api.v1.ReadRegistryRequest;
import io.althing.api.v1.ReadRegistryResponse;
import java.util.List;
import java.util.concurrent.CompletionStage;

/// The registries of the data centres that this member follows: other clusters, or simulated ones.
public interface RemoteRegistries {
    /// Returns the names of the data centres.
    List<String> names();

    /// Sends a request to one of them. The result fails within seconds if the cluster does not respond, or
    /// refuses the request.
    CompletionStage<ReadRegistryResponse> read(String datacenter, ReadRegistryRequest request);
}
