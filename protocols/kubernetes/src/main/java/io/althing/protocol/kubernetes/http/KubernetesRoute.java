package io.althing.protocol.kubernetes.http;

import io.althing.platform.endpoint.RoutePattern;
import io.althing.platform.permission.RouteAccess;
import java.util.function.Consumer;

/// A kind of request on Kubernetes' port.
///
/// @param handler may block, and responds before it returns or throws
public record KubernetesRoute(String method, String pattern, RouteAccess access, Consumer<KubernetesCall> handler)
        implements RoutePattern {}
