package io.althing.protocol.apollo.openapi;

import io.althing.feature.config.service.ConfigAccess;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.UseType;
import io.althing.platform.authentication.TokenCallers;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.read.CacheFirstReads;
import io.althing.protocol.apollo.http.ApolloRequest;
import io.althing.protocol.apollo.http.ApolloResponse;
import io.althing.protocol.apollo.http.ApolloRoute;
import io.althing.protocol.apollo.http.Namespaces;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/// Holds what all routes of the open API need, and creates these routes. A request acts as the user
/// of its token. The operator that a request names is ignored.
public record OpenApi(
        Member member, CacheFirstReads reads, ConfigAccess access, Namespaces namespaces, TokenCallers callers) {
    private static final String PATH = "/openapi/v1";
    private static final String NAMESPACE = "/envs/{}/apps/{}/clusters/{}/namespaces/{}";
    private static final int NAMESPACE_PARTS = 4;

    /// An authenticated request that concerns one namespace.
    record Call(ApolloRequest request, Caller caller, NamespaceId id) {
        /// Returns the value of a placeholder that follows the namespace in the path, counted from
        /// 0.
        String part(int position) {
            return request.part(NAMESPACE_PARTS + position);
        }
    }

    public List<ApolloRoute> routes(ProtocolContext context) {
        var drafts = new DraftEditor(access, new EditQueues(context));
        return Stream.of(
                        new AppRoutes(this, drafts).all(),
                        new NamespaceRoutes(this).all(),
                        new ItemRoutes(this, drafts).all(),
                        new ReleaseRoutes(this, drafts).all(),
                        new BranchRoutes(this).all())
                .flatMap(List::stream)
                .toList();
    }

    /// Returns a route that authenticates the request's token before it calls the handler.
    ///
    /// @param path the path after `/openapi/v1`
    ApolloRoute route(
            String method, String path, BiFunction<ApolloRequest, Caller, CompletableFuture<ApolloResponse>> handler) {
        return new ApolloRoute(
                method,
                PATH + path,
                RouteAccess.USER,
                request -> callers.find(RouteAccess.USER, request.header("Authorization"), request.client())
                        .thenCompose(caller -> handler.apply(request, caller)));
    }

    /// Returns a route that concerns one namespace.
    ///
    /// @param path the path after the namespace's name
    ApolloRoute ofNamespace(String method, String path, Function<Call, CompletableFuture<ApolloResponse>> handler) {
        return route(method, NAMESPACE + path, (request, caller) -> {
            var id = namespaces.id(request.part(0), request.part(1), request.part(2), request.part(3));
            return stored(caller, id).thenCompose(stored -> {
                UseType type = method.equals("GET") ? UseType.READ : UseType.WRITE;
                request.activity().uses(type, NameKind.CONFIG, Bytes.utf8(stored.path()), false);
                return handler.apply(new Call(request, caller, stored));
            });
        });
    }

    /// Returns the id with its names spelled as they are stored, whatever case the script used.
    CompletableFuture<NamespaceId> stored(Caller caller, NamespaceId id) {
        return access.list(caller, reader -> stored(reader, id));
    }

    NamespaceId stored(ConfigReader reader, NamespaceId id) {
        return Namespaces.stored(reader, Namespaces.application(access, reader, id), id, "");
    }
}
