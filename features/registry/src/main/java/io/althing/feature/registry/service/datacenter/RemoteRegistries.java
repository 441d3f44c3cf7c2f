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

    /// Returns whether an operator has agreed that a source with another history replaces a copy.
    ///
    /// @param copy the name of the data centre and the revision of its copy, as `NAME@REVISION`
    boolean mayReplace(String copy);

    /// Sends a request to a data centre. The result fails within seconds if that cluster does not
    /// respond or rejects the request.
    CompletionStage<ReadRegistryResponse> read(String datacenter, ReadRegistryRequest request);
}
