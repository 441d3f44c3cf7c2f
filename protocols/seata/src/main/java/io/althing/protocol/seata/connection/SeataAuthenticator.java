package io.althing.protocol.seata.connection;

import io.althing.platform.ProtocolContext;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.store.auth.Caller;

/// On whose behalf clients act while authentication is on. Half of their connections, those for
/// resources, carry no credentials, so there are only two ways: the certificate of a TLS proxy
/// beside the application, or one user for all clients.
final class SeataAuthenticator {
    private final ProtocolContext context;
    private final String user;

    /// @param user of clients without a certificate; empty to refuse them
    SeataAuthenticator(ProtocolContext context, String user) {
        this.context = context;
        this.user = user;
    }

    Caller of(ClientConnection client) {
        String name = client.certificateUser().isEmpty() ? user : client.certificateUser();
        return context.authentication().caller(null, name);
    }

    boolean mayRegister(ClientConnection client) {
        return !context.member().store().auth().isEnabled() || !of(client).equals(Caller.ANONYMOUS);
    }
}
