package io.althing.platform.endpoint;

/// The client of a connection.
///
/// @param address IP address without a port
/// @param certificateUser the user that the client's certificate names, if the server accepts
///     certificates as logins (`--client-cert-auth`); else empty
public record ClientConnection(String address, String certificateUser) {}
