package io.althing.platform.authentication;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.authentication.PasswordHasher.PasswordCheck;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Finds out on whose behalf a client acts, for protocols without gRPC. The users are those of the
/// cluster. What a caller may do is decided by the store: pass the caller with every read and
/// write.
///
/// Any thread; never blocks.
public final class ClientAuthentication {
    private final Member member;
    private final TokenProvider tokenProvider;
    private final PasswordHasher passwordHasher;

    public ClientAuthentication(Member member, TokenProvider tokenProvider, PasswordHasher passwordHasher) {
        this.member = member;
        this.tokenProvider = tokenProvider;
        this.passwordHasher = passwordHasher;
    }

    /// Returns the user of a token, or without one the user of the connection's certificate. While
    /// authentication is off this is [Caller#ANONYMOUS].
    ///
    /// @param token as a login over etcd's API returned it; null for none
    /// @param certificateUser empty for none
    /// @throws StatusRuntimeException if the token is not valid (any more)
    public Caller caller(@Nullable String token, String certificateUser) {
        AuthState authState = member.store().auth();
        if (!authState.isEnabled()) {
            return Caller.ANONYMOUS;
        }
        if (token == null) {
            return certificateUser.isEmpty() ? Caller.ANONYMOUS : Caller.of(certificateUser);
        }
        return switch (tokenProvider.verify(authState, token)) {
            case TokenProvider.Verification.Valid(String user) -> Caller.of(user);
            case TokenProvider.Verification.Invalid(StatusRuntimeException error) -> throw error;
        };
    }

    /// Compares a password with that of a user, as of now. If it is correct, [Caller#of] the user
    /// acts on this connection. Repeated wrong passwords from one address are delayed for all
    /// protocols together.
    ///
    /// @param address IP address of the client, without a port
    /// @param reply called once, on another thread or within the call
    public void checkPassword(String user, String address, String password, Consumer<Outcome<PasswordCheck>> reply) {
        member.awaitLinearizable(outcome -> {
            switch (outcome) {
                case Outcome.Unavailable<?>(var reason, var isDefinite) ->
                    reply.accept(new Outcome.Unavailable<>(reason, isDefinite));
                case Outcome.Answered<?> _ -> {
                    User known = member.store().auth().user(user);
                    String hash = known == null ? "" : known.passwordHash();
                    try {
                        passwordHasher.verify(
                                user, address, password, hash, check -> reply.accept(new Outcome.Answered<>(check)));
                    } catch (RejectedExecutionException _) {
                        reply.accept(new Outcome.Unavailable<>(Outcome.Reason.OVERLOADED, true));
                    }
                }
            }
        });
    }
}
