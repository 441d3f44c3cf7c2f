package io.althing.platform.endpoint;

import io.althing.platform.activity.ClientActivity;
import io.althing.platform.usage.ClientMeter;

/// Describes the client at the other end of a connection.
///
/// @param address the client's IP address, without a port
/// @param certificateUser the user that the client's certificate names, if the server accepts
///     certificates as logins (`--client-cert-auth`); otherwise empty
/// @param meter enforces the user's limits for the connection, or with HTTP for one request. Once
///     the caller of a request is known, call [ClientMeter#admit]; `ClientAuthentication.require`
///     does that for you
public record ClientConnection(String address, CertificateUser certificateUser, ClientMeter meter) {

    /// Returns a copy with a separate meter for one request on this connection.
    public ClientConnection request() {
        return new ClientConnection(address, certificateUser, meter.request());
    }

    /// Returns the object with which a protocol reports who uses this connection, and for what.
    public ClientActivity activity() {
        return meter.activity();
    }

    /// Reports a request that was refused for a missing permission; see [ClientMeter#refused].
    public void refused(String request) {
        meter.refused(address, request);
    }
}
