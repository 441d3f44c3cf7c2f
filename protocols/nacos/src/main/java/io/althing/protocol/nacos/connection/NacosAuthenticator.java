package io.althing.protocol.nacos.connection;

import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.ClientAuthentication;
import io.althing.store.auth.Caller;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;

/// Finds out on whose behalf a client acts: by the token that it got when it logged in, or by its
/// certificate.
public final class NacosAuthenticator {
    /// The name of the token in requests.
    public static final String TOKEN = "accessToken";

    private final Member member;
    private final ClientAuthentication authentication;

    public NacosAuthenticator(ProtocolContext context) {
        this.member = context.member();
        this.authentication = context.authentication();
    }

    /// @param token null or empty for none
    /// @param certificateUser empty for none
    /// @throws StatusRuntimeException if authentication is on and the client has not logged in
    public Caller find(@Nullable String token, String certificateUser) {
        Caller caller = authentication.caller(token == null || token.isEmpty() ? null : token, certificateUser);
        if (caller.user() == null && member.store().auth().isEnabled()) {
            throw Status.UNAUTHENTICATED
                    .withDescription("authentication is on: set the user name and the password of the client")
                    .asRuntimeException();
        }
        return caller;
    }
}
