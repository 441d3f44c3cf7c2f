package io.althing.protocol.nacos.connection;

import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.ClientAuthentication;
import io.althing.platform.endpoint.CertificateUser;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.usage.ClientMeter;
import io.althing.store.auth.Caller;
import org.jspecify.annotations.Nullable;

/// Identifies the user behind a request, from the token that the client received at login or from
/// the client's certificate.
public final class NacosAuthenticator {
    /// The name of the header or parameter that carries the token.
    public static final String TOKEN = "accessToken";

    private final ClientAuthentication authentication;

    public NacosAuthenticator(ProtocolContext context) {

        this.authentication = context.authentication("nacos");
    }

    /// Returns the caller of a request.
    ///
    /// @param token the client's token; null or empty if it sent none
    /// @param certificateUser the user named in the client's certificate; empty if there is none
    /// @throws io.althing.platform.error.RequestException if authentication is on and the route
    ///     does not admit the client
    public Caller find(RouteAccess access, @Nullable String token, CertificateUser certificateUser, ClientMeter meter) {
        Caller caller = authentication.caller(token == null || token.isEmpty() ? null : token, certificateUser);
        if (caller.user() == null && !authentication.admits(access, caller)) {
            throw ErrorKind.UNAUTHENTICATED.because(
                    "authentication is on: set the user name and the password of the client, or "
                            + authentication.howToAdmit());
        }
        return authentication.require(access, caller, meter);
    }
}
