package io.althing.platform.endpoint;

import io.althing.platform.usage.ClientMeter;

/// The client of a connection.
///
/// @param address IP address without a port
/// @param certificateUser the user that the client's certificate names, if the server accepts
///     certificates as logins (`--client-cert-auth`); else empty
/// @param meter of the connection, or with HTTP of one request on it. Each request must be admitted by it
///     once its caller is known, as `ClientAuthentication.require` does
public record ClientConnection(String address, String certificateUser, ClientMeter meter) {
    /// A client that no limits apply to.
    public ClientConnection(String address, String certificateUser) {
        this(address, certificateUser, ClientMeter.NONE);
    }

    /// Returns the client for one request on this connection.
    public ClientConnection request() {
        return new ClientConnection(address, certificateUser, meter.request());
    }
}
