package io.althing.protocol.nacos.connection;

import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.ClientAuthentication;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.usage.ClientMeter;
import io.althing.store.auth.Caller;
import org.jspecify.annotations.Nullable;

/// Finds out on whose behalf a client acts: by the token that it got when it logged in, or by its
/// certificate.
public final class NacosAuthenticator {
    /// The name of the token in requests.
    public static final String TOKEN = "accessToken";

    private final ClientAuthentication authentication;

    public NacosAuthenticator(ProtocolContext context) {

        this.authentication = context.authentication("nacos");
    }

    /// @param token null or empty for none
    /// @param certificateUser empty for none
    /// @throws RequestException if authentication is on and the route does not admit the client
    public Caller find(RouteAccess access, @Nullable String token, String certificateUser, ClientMeter meter) {
        Caller caller = authentication.caller(token == null || token.isEmpty() ? null : token, certificateUser);
        if (caller.user() == null && !authentication.admits(access, caller)) {
            throw new RequestException(
                    ErrorKind.UNAUTHENTICATED,
                    "authentication is on: set the user name and the password of the client, or "
                            + authentication.howToAdmit());
        }
        return authentication.require(access, caller, meter);
    }
}
