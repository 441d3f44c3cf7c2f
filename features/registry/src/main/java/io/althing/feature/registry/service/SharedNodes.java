package io.althing.feature.registry.service;

import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryResponse;
import io.althing.feature.registry.state.model.Node;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.read.StateAccess;
import io.althing.store.auth.Caller;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;

/// Registers instances of programs that have no node of their own. All such instances of a service
/// share one node. The member creates that node itself, so the caller needs only the permission for
/// the service.
public final class SharedNodes {
    /// A shared node has no address of its own.
    private static final String NO_ADDRESS = "0.0.0.0";

    private SharedNodes() {}

    /// Returns the shared node with this name.
    public static Node node(String name) {
        return new Node(name, "", NO_ADDRESS, Collections.emptySortedMap(), Collections.emptySortedMap());
    }

    /// Executes a request for a caller. If the request is rejected because a node is missing,
    /// creates the shared node and executes the request again.
    public static CompletableFuture<RegistryResponse> write(
            StateAccess<RegistryRequest> registry, Caller caller, String node, RegistryRequest request) {
        var written = RegistrationRules.check(registry, caller, node, request)
                .thenCompose(_ -> registry.write(caller, request, RegistryResponse.class));
        return written.thenCompose(response -> {
            if (!response.isRefusedFor(RegistryResponse.Reason.NO_SUCH_NODE)) {
                return CompletableFuture.completedFuture(response);
            }
            var create = RegistryRequest.of(new RegistryOperation.PutNode(node(node), RegistryOperation.ANY));
            return registry.write(ControllerContext.MEMBER, create, RegistryResponse.class)
                    .thenCompose(_ -> registry.write(caller, request, RegistryResponse.class));
        });
    }
}
