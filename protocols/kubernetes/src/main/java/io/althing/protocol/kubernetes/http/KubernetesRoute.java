package io.althing.protocol.kubernetes.http;

import io.althing.platform.endpoint.RoutePattern;
import io.althing.platform.permission.RouteAccess;
import java.util.function.Consumer;

/// A route on the Kubernetes port: a method and a path pattern, with its handler.
///
/// @param handler serves the request. It may block, and must respond before it returns, unless it
///     throws
public record KubernetesRoute(String method, String pattern, RouteAccess access, Consumer<KubernetesCall> handler)
        implements RoutePattern {}
