package io.althing.protocol.rocketmq.client;

import apache.rocketmq.v2.Code;
import io.althing.node.Member;
import io.althing.platform.authentication.ClientAuthentication;
import io.althing.platform.error.RequestException;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.usage.UsageInterceptor;
import io.althing.protocol.rocketmq.wire.StatusException;
import io.althing.store.auth.Caller;
import io.grpc.ServerInterceptor;
import java.net.InetSocketAddress;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Identifies the user behind a gRPC request, from the signature of the request or from the
/// certificate of the connection.
public record RocketMqAuthenticator(Member member, ClientAuthentication authentication, InstantSource clock) {
    /// The access rule of all gRPC methods. Each method enforces it by calling [#current].
    public static final RouteAccess ACCESS = RouteAccess.USER;

    private static final Pattern AUTHORIZATION =
            Pattern.compile("MQv2-HMAC-SHA1 Credential=([^,/]+)[^,]*, *SignedHeaders=[^,]*, *Signature=(\\p{XDigit}+)");

    private static final DateTimeFormatter DATE_TIME = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'");

    /// How far the signed time may differ from the cluster's time. It is this large because clients
    /// sign their local time as if it were UTC.
    private static final Duration SKEW_MAX = Duration.ofHours(15);

    /// Returns the interceptor that must be installed on every service that calls [#current].
    public static ServerInterceptor interceptor() {
        return new CallHeaders.Interceptor();
    }

    /// Authenticates the request that the current thread is handling, and returns its client. Call
    /// this in the handler itself, not in its callbacks.
    ///
    /// @throws StatusException if the request has no client id, or if authentication is on and the
    ///     credentials are missing or not valid
    /// @throws RequestException if the user has exceeded a limit
    public ClientCall current() {
        var headers = CallHeaders.current();
        UsageInterceptor.currentActivity().client().library(headers.library());
        if (headers.clientId().isEmpty()) {
            throw new StatusException(Code.CLIENT_ID_REQUIRED, "the header x-mq-client-id is missing");
        }
        Caller caller = caller(headers);
        if (!authentication.admits(ACCESS, caller)) {
            throw unauthorized("authentication is on: set the access key and the secret of the client, or "
                    + authentication.howToAdmit());
        }
        UsageInterceptor.currentMeter().admit(caller);
        return new ClientCall(headers.clientId(), caller);
    }

    private Caller caller(CallHeaders headers) {
        var auth = member.store().auth();
        if (headers.authorization().isEmpty() || authentication.ignoresPassword()) {
            return authentication.caller(null, headers.certificateUser());
        }
        Matcher parts = AUTHORIZATION.matcher(headers.authorization());
        if (!parts.matches()) {
            throw unauthorized("the header authorization is not in the form of MQv2-HMAC-SHA1");
        }
        checkTime(headers.dateTime());
        Caller signer = SigningSecrets.signer(
                auth.user(parts.group(1)), member.tokenTime(), headers.dateTime(), parts.group(2));
        if (signer == null) {
            authentication.loginFailed(
                    parts.group(1),
                    headers.address() instanceof InetSocketAddress tcp
                            ? tcp.getAddress().getHostAddress()
                            : "");
            throw unauthorized("the signature is not valid: the access key must be the name of a user, and the secret"
                    + " the one that this cluster shows for it, or one of its tokens");
        }
        return signer;
    }

    private void checkTime(String dateTime) {
        try {
            var signed = LocalDateTime.parse(dateTime, DATE_TIME).toInstant(ZoneOffset.UTC);
            if (Duration.between(signed, clock.instant()).abs().compareTo(SKEW_MAX) <= 0) {
                return;
            }
        } catch (DateTimeException _) {
            // Treat a malformed time like an old signature.
        }
        throw unauthorized("the signature is too old, or the clock of the client is wrong");
    }

    private static StatusException unauthorized(String message) {
        return new StatusException(Code.UNAUTHORIZED, message);
    }
}
