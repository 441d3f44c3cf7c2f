package io.althing.protocol.etcd;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.authentication.CheckedPassword;
import io.althing.platform.authentication.ClientAuthentication;
import io.althing.platform.authentication.DiagnosisLogins;
import io.althing.platform.authentication.TokenProvider;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.protocol.etcd.message.EtcdErrors;
import io.althing.protocol.etcd.message.EtcdResponses;
import io.althing.store.StoreView;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.command.AuthChange;
import io.althing.store.data.Bytes;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.AuthenticateResponse;
import io.grpc.stub.StreamObserver;
import java.security.SecureRandom;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/// Implements the call `Authenticate` of [AuthService], and creates the key that signs tokens.
final class EtcdLogins {
    private static final int KEY_BYTES = 32;

    private final Member member;
    private final EtcdResponses responses;
    private final ClientAuthentication authentication;
    private final TokenProvider tokenProvider;
    private final DiagnosisLogins diagnosisLogins;
    private final SecureRandom random = new SecureRandom();

    EtcdLogins(ProtocolContext context) {
        this.member = context.member();
        this.responses = new EtcdResponses(member);
        this.authentication = context.authentication("etcd");
        this.tokenProvider = context.tokenProvider();
        this.diagnosisLogins = context.diagnosisLogins();
    }

    /// Returns the command that enables authentication with a new token key.
    AuthChange enable() {
        byte[] key = new byte[KEY_BYTES];
        random.nextBytes(key);
        return new AuthChange.Enable(Bytes.wrap(key));
    }

    /// Checks a password and issues a token. The check runs on this member, after it has applied
    /// all changes that were committed before the call. A member that has lost its leader uses its
    /// last known users instead, and issues a token of [DiagnosisLogins].
    void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> call) {
        String address = AuthenticationInterceptor.clientAddress();
        // Copy the two fields instead of keeping the request while the call waits. A client may have padded the
        // request.
        String name = request.getName();
        String password = request.getPassword();
        if (diagnosisLogins.areOpen() && tokenProvider.issuesTokens()) {
            UnaryResponses.checked(call, () -> authenticateForDiagnosis(address, name, password, call));
        } else {
            UnaryResponses.withLatestUsers(member, call, store -> authenticate(store, address, name, password, call));
        }
    }

    private void authenticateForDiagnosis(
            String address, String name, String password, StreamObserver<AuthenticateResponse> call) {
        AuthState auth = member.store().auth();
        if (!auth.isEnabled()) {
            throw EtcdErrors.authNotEnabled();
        }
        checkPassword(auth, address, name, password, call, (user, token) -> diagnosisLogins.issue(auth, user, token));
    }

    private void authenticate(
            StoreView store, String address, String name, String password, StreamObserver<AuthenticateResponse> call) {
        AuthState auth = store.auth();
        if (authentication.ignoresPassword() || !auth.isEnabled()) {
            throw EtcdErrors.authNotEnabled();
        }
        if (auth.tokenKey().isEmpty()) {
            // A restored cluster has no token key before the first login. No user requests the new
            // key, so it is created on behalf of root.
            member.write(
                    enable().onBehalfOf(Caller.of(User.ROOT)),
                    UnaryResponses.onSuccess(
                            call,
                            any -> UnaryResponses.checked(
                                    call, () -> authenticate(member.store(), address, name, password, call))));
            return;
        }
        checkPassword(auth, address, name, password, call, (user, token) -> tokenProvider.issue(auth, user, token));
    }

    private void checkPassword(
            AuthState auth,
            String address,
            String name,
            String password,
            StreamObserver<AuthenticateResponse> call,
            BiFunction<User, Long, String> issue) {
        User user = auth.user(name);
        Consumer<CheckedPassword> respond = result -> {
            long accessToken = result.caller().token();
            switch (result.check()) {
                case CORRECT ->
                    UnaryResponses.checked(
                            call,
                            () -> UnaryResponses.complete(
                                    call, token(issue.apply(Objects.requireNonNull(user), accessToken))));
                case WRONG -> call.onError(EtcdErrors.authenticationFailed());
                case THROTTLED -> call.onError(RequestErrors.of(Outcome.Reason.OVERLOADED));
            }
        };
        submit(() -> authentication.checkPassword(auth, name, address, password, respond));
    }

    private AuthenticateResponse token(String token) {
        return AuthenticateResponse.newBuilder()
                .setHeader(responses.header(member.store().revision()))
                .setToken(token)
                .build();
    }

    /// Runs a task that queues work at the `PasswordHasher`, and reports a full queue as overload.
    static void submit(Runnable task) {
        try {
            task.run();
        } catch (RejectedExecutionException _) {
            throw RequestErrors.of(Outcome.Reason.OVERLOADED);
        }
    }
}
