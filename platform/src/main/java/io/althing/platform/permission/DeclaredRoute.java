package io.althing.platform.permission;

/// A kind of request that a member serves, and who may send it.
///
/// @param protocol the name of the protocol's module, or `server` for the server's own pages
/// @param name `METHOD PATTERN` for an HTTP route, the full name for a gRPC method, or the
///     protocol's own name for a type of request
public record DeclaredRoute(String protocol, String name, RouteAccess access) {}
