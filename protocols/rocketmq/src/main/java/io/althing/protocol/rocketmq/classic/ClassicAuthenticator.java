package io.althing.protocol.rocketmq.classic;

import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.ClientAuthentication;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.rocketmq.client.SigningSecrets;
import io.althing.protocol.rocketmq.remoting.RemotingFrame;
import io.althing.protocol.rocketmq.remoting.RemotingResult;
import io.althing.store.auth.Caller;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.TreeMap;

/// Identifies the user behind a classic client's request, from the signature of the request or from
/// the certificate of the connection.
final class ClassicAuthenticator {
    static final RouteAccess ACCESS = RouteAccess.USER;

    private static final String SIGNATURE = "Signature";

    private final Member member;
    private final ClientAuthentication authentication;

    ClassicAuthenticator(ProtocolContext context) {
        this.member = context.member();
        this.authentication = context.authentication("rocketmq");
    }

    /// Returns the caller of a request, and counts the request towards the caller's usage. Throws
    /// if the caller is not admitted.
    Caller require(RemotingFrame request, ClientConnection client) {
        Caller caller = request.fields().containsKey(SIGNATURE) && !authentication.ignoresPassword()
                ? signer(request, client.address())
                : authentication.caller(null, client.certificateUser());
        return authentication.require(ACCESS, caller, client.meter());
    }

    private Caller signer(RemotingFrame request, String address) {
        var signed = new ByteArrayOutputStream();
        new TreeMap<>(request.fields()).forEach((name, value) -> {
            if (!name.equals(SIGNATURE)) {
                signed.writeBytes(value.getBytes(StandardCharsets.UTF_8));
            }
        });
        signed.writeBytes(request.body().array());
        var user = member.store().auth().user(request.text("AccessKey", ""));
        Caller signer =
                SigningSecrets.signerInBase64(user, member.tokenTime(), signed.toByteArray(), request.text(SIGNATURE));
        if (signer == null) {
            authentication.loginFailed(request.text("AccessKey", ""), address);
            throw RemotingResult.FORBIDDEN.because("the signature is not valid: the access key must be the name of a"
                    + " user, and the secret the one that this cluster shows for it, or one of its tokens");
        }
        return signer;
    }
}
