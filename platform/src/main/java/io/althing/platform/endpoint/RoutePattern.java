package io.althing.platform.endpoint;

import io.althing.platform.permission.DeclaredRoute;
import io.althing.platform.permission.RouteAccess;

/// Describes which requests a route of an [HttpRouter] serves, and who may send them. Each protocol
/// implements this interface with a type that also holds its handler.
public interface RoutePattern {
    /// The value of [#method] that matches all HTTP methods.
    String ANY_METHOD = "*";

    /// Returns the method, such as `GET`, or [#ANY_METHOD].
    String method();

    /// Returns the pattern of the path, such as `/v1/query/{}/execute`. `{}` matches one segment.
    /// `{*}` at the end matches the rest of the path, which may contain slashes or be empty.
    String pattern();

    /// Returns who may send such requests.
    RouteAccess access();

    default DeclaredRoute declaredBy(String protocol) {
        return new DeclaredRoute(protocol, method() + " " + pattern(), access());
    }
}
