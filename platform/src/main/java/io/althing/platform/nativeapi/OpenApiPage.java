package io.althing.platform.nativeapi;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.Descriptors.MethodDescriptor;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.HttpExchange;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/// Serves the OpenAPI document. It needs no login, because it says nothing about the cluster's data.
final class OpenApiPage {
    private final SortedMap<String, MethodDescriptor> methods;
    private final Executor executor;

    /// The document, which is built at the first request and shared by all responses.
    @GuardedBy("this")
    private @Nullable CompletableFuture<byte[]> document;

    /// @param methods the gRPC methods, by the paths of their JSON routes
    OpenApiPage(SortedMap<String, MethodDescriptor> methods, Executor executor) {
        this.methods = methods;
        this.executor = executor;
    }

    void respond(HttpExchange exchange) {
        Background.logFailure(document().whenComplete((json, failure) -> {
            if (failure != null) {
                exchange.respond(500, "cannot build the OpenAPI document: " + failure.getMessage() + "\n");
            } else {
                exchange.respond(HttpExchange.response(200, "application/json", Unpooled.wrappedBuffer(json)));
            }
        }));
    }

    private synchronized CompletableFuture<byte[]> document() {
        if (document == null) {
            try {
                document = CompletableFuture.supplyAsync(
                        () -> OpenApiDocument.of(methods).getBytes(StandardCharsets.UTF_8), executor);
            } catch (RejectedExecutionException _) {
                return CompletableFuture.failedFuture(
                        new IOException("this member is busy or shutting down; try again"));
            }
        }
        return document;
    }
}
