package io.althing.platform.endpoint;

import io.althing.platform.permission.DeclaredRoute;
import io.althing.platform.permission.RouteAccess;

/// The requests that a route of an [HttpRouter] serves. Each protocol adds its kind of handler.
public interface RoutePattern {
    /// Stands for all methods.
    String ANY_METHOD = "*";

    /// Returns the method, such as `GET`, or [#ANY_METHOD].
    String method();

    /// Returns the paths, such as `/v1/query/{}/execute`. `{}` stands for one part of a path, and `{*}`
    /// at the end for the rest of it with its slashes, which may be empty.
    String pattern();

    /// Returns who may send such requests.
    RouteAccess access();

    default DeclaredRoute declaredBy(String protocol) {
        return new DeclaredRoute(protocol, method() + " " + pattern(), access());
    }
}
