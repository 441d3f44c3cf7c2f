package io.althing.protocol.seata.connection;

import io.althing.platform.authentication.ClientAuthentication;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.seata.wire.MessageReader;
import io.althing.store.auth.Caller;
import java.util.Map;
import java.util.stream.Collectors;

/// On whose behalf clients act while authentication is on. Half of their connections, those for
/// resources, carry no credentials, so there are only two ways: the certificate of a TLS proxy
/// beside the application, or the user for anonymous clients.
public final class SeataAuthenticator {
    /// Who may send messages of any type.
    private static final RouteAccess ACCESS = RouteAccess.USER;

    private final ClientAuthentication authentication;

    SeataAuthenticator(ClientAuthentication authentication) {
        this.authentication = authentication;
    }

    /// Returns who may send each type of message, by its number.
    public static Map<String, RouteAccess> requestAccess() {
        return MessageReader.TYPES.stream().collect(Collectors.toMap(type -> "type " + type, _ -> ACCESS));
    }

    Caller of(ClientConnection client) {
        return authentication.caller(null, client.certificateUser());
    }

    boolean admits(ClientConnection client) {
        return authentication.admits(ACCESS, of(client));
    }

    String refusal() {
        return "authentication is on: give the client the certificate of a user, or " + authentication.howToAdmit();
    }
}
