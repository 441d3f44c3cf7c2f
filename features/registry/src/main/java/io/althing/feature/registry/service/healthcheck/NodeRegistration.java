package io.althing.feature.registry.service.healthcheck;

import io.althing.platform.ProtocolContext;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// What the protocols of one member tell its [MemberNode]. Any thread.
public final class NodeRegistration {
    record Settings(String id, SortedMap<String, String> labels) {}

    final CompletableFuture<Void> done = new CompletableFuture<>();

    /// Null at a member that does not serve Consul's API.
    volatile @Nullable Settings settings;

    volatile boolean isRequested;
    volatile Runnable wake = () -> {};

    /// Returns the registration of a member.
    public static NodeRegistration of(ProtocolContext context) {
        return context.shared(NodeRegistration.class, _ -> new NodeRegistration());
    }

    /// Says that this member serves Consul's API, and so has a node.
    ///
    /// @param id a UUID; empty for one that is made of the member's id
    public void enable(String id, SortedMap<String, String> labels) {
        settings = new Settings(id, labels);
        wake.run();
    }

    /// Says that a client has come. The result completes when the node is registered and its check passes,
    /// or after 10 s; at once without [#enable].
    public CompletableFuture<Void> request() {
        if (settings == null) {
            return CompletableFuture.completedFuture(null);
        }
        if (!isRequested) {
            isRequested = true;
            wake.run();
        }
        return done;
    }
}
