package io.althing.protocol.seata.connection;

import io.althing.platform.authentication.ClientAuthentication;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.seata.wire.MessageReader;
import io.althing.store.auth.Caller;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.seata.core.protocol.AbstractIdentifyRequest;
import org.jspecify.annotations.Nullable;

/// Determines the user of a Seata connection while authentication is on. Half of a client's
/// connections, those for resources, carry no credentials. So the user is either the one named in
/// the certificate of a TLS proxy next to the application, or the user configured for anonymous
/// clients.
public final class SeataAuthenticator {
    /// The access that a client needs to send a message. It is the same for all message types.
    private static final RouteAccess ACCESS = RouteAccess.USER;

    /// Finds an access key in the lines of a registration. A client without one sends `ak=null`.
    private static final Pattern ACCESS_KEY = Pattern.compile("^ak=(?!null$).", Pattern.MULTILINE);

    private final ClientAuthentication authentication;

    SeataAuthenticator(ClientAuthentication authentication) {
        this.authentication = authentication;
    }

    /// Returns the access that each message type requires. The keys have the form `type NUMBER`.
    public static Map<String, RouteAccess> requestAccess() {
        return MessageReader.TYPES.stream().collect(Collectors.toMap(type -> "type " + type, _ -> ACCESS));
    }

    Caller of(ClientConnection client) {
        return authentication.caller(null, client.certificateUser());
    }

    boolean admits(ClientConnection client) {
        return authentication.admits(ACCESS, of(client));
    }

    /// Returns why a registration is refused, or null if it is accepted.
    @Nullable
    String refusalOf(ClientConnection client, AbstractIdentifyRequest registration) {
        if (ACCESS_KEY.matcher(String.valueOf(registration.getExtraData())).find()) {
            return "the client has an accessKey, which Althing cannot verify: remove accessKey and secretKey from its"
                    + " configuration, and identify it by a certificate";
        }
        return admits(client) ? null : refusal();
    }

    String refusal() {
        return "authentication is on: give the client the certificate of a user, or " + authentication.howToAdmit();
    }
}
