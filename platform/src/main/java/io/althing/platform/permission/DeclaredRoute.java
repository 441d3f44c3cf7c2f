package io.althing.platform.permission;

/// A kind of request that a member serves, and who may send it.
///
/// @param protocol the name of its module, or `server` for the pages of the server itself
/// @param name `METHOD PATTERN` of an HTTP route, the full name of a gRPC method, or a protocol's own name
///     for a type of request
public record DeclaredRoute(String protocol, String name, RouteAccess access) {}
