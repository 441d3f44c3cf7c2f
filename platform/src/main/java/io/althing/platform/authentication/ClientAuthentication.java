package io.althing.platform.authentication;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.authentication.PasswordHasher.PasswordCheck;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.usage.ClientMeter;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.command.CommandResult.Failure;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds out on whose behalf the clients of one protocol act. The users are those of the cluster. A
/// client without a login acts as the user `anonymous@PROTOCOL` if that exists, and may do nothing
/// otherwise. What a caller may do is decided by the store: pass the caller with every read and write.
///
/// Any thread; never blocks.
public final class ClientAuthentication {
    private final String protocol;
    private final String anonymousUser;
    private final Member member;
    private final TokenProvider tokenProvider;
    private final PasswordHasher passwordHasher;

    public ClientAuthentication(
            String protocol, Member member, TokenProvider tokenProvider, PasswordHasher passwordHasher) {
        this.protocol = protocol;
        this.anonymousUser = User.ANONYMOUS_PREFIX + protocol;
        this.member = member;
        this.tokenProvider = tokenProvider;
        this.passwordHasher = passwordHasher;
    }

    /// Returns the caller of a client without a login: [Caller#ANONYMOUS] unless authentication is on
    /// and the protocol has a user for such clients.
    public Caller anonymous() {
        AuthState authState = member.store().auth();
        return authState.isEnabled() && authState.user(anonymousUser) != null
                ? Caller.of(anonymousUser)
                : Caller.ANONYMOUS;
    }

    /// Returns what clients without a login get while authentication is on: `none`, `roles` or `root`.
    public String anonymousAccess() {
        AuthState authState = member.store().auth();
        if (authState.user(anonymousUser) == null) {
            return "none";
        }
        return authState.permissions(anonymousUser).isRoot() ? "root" : "roles";
    }

    /// Returns whether a route admits a caller now.
    public boolean admits(RouteAccess access, Caller caller) {
        return access.check(member.store().auth(), caller) == null;
    }

    /// Returns the caller if a route admits it now, and charges the request to it.
    ///
    /// @throws RequestException `UNAUTHENTICATED` without a user, `RESOURCE_EXHAUSTED` above one of
    ///     its limits, else `PERMISSION_DENIED`
    public Caller require(RouteAccess access, Caller caller, ClientMeter meter) {
        meter.admit(caller);
        Failure failure = access.check(member.store().auth(), caller);
        if (failure == Failure.UNAUTHENTICATED) {
            throw new RequestException(ErrorKind.UNAUTHENTICATED, "authentication is on: log in, or " + howToAdmit());
        }
        RequestErrors.throwIfFailed(failure);
        return caller;
    }

    /// Returns the advice for an operator whose clients cannot log in.
    public String howToAdmit() {
        return "admit clients without a login with `ctl auth allow-anonymous " + protocol + " ROLE`";
    }

    /// Returns the user of a token, or without one the user of the connection's certificate. While
    /// authentication is off this is [Caller#ANONYMOUS]. Without both it is [#anonymous].
    ///
    /// @param token as a login over etcd's API returned it; null for none
    /// @param certificateUser empty for none
    /// @throws RequestException if the token is not valid (any more)
    public Caller caller(@Nullable String token, String certificateUser) {
        AuthState authState = member.store().auth();
        if (!authState.isEnabled()) {
            return Caller.ANONYMOUS;
        }
        if (token == null) {
            return certificateUser.isEmpty() ? anonymous() : Caller.of(certificateUser);
        }
        return switch (tokenProvider.verify(authState, token)) {
            case TokenProvider.Verification.Valid(String user) -> Caller.of(user);
            case TokenProvider.Verification.Invalid(RequestException error) -> throw error;
        };
    }

    /// Compares a password with that of a user, as of now. If it is correct, [Caller#of] the user
    /// acts on this connection. Repeated wrong passwords from one address are delayed for all
    /// protocols together.
    ///
    /// @param address IP address of the client, without a port
    /// @param reply called once, on another thread or within the call
    public void checkPassword(String user, String address, String password, Consumer<Outcome<PasswordCheck>> reply) {
        checkPassword(user, address, password, _ -> false, reply);
    }

    /// @param isKnown says whether the password is known to fit a hash
    void checkPassword(
            String user,
            String address,
            String password,
            Predicate<String> isKnown,
            Consumer<Outcome<PasswordCheck>> reply) {
        member.awaitLinearizable(outcome -> {
            switch (outcome) {
                case Outcome.Unavailable<?>(var reason, var isDefinite) ->
                    reply.accept(new Outcome.Unavailable<>(reason, isDefinite));
                case Outcome.Answered<?> _ -> {
                    User known = member.store().auth().user(user);
                    String hash = known == null ? "" : known.passwordHash();
                    try {
                        passwordHasher.verify(
                                user,
                                address,
                                password,
                                hash,
                                isKnown,
                                check -> reply.accept(new Outcome.Answered<>(check)));
                    } catch (RejectedExecutionException _) {
                        reply.accept(new Outcome.Unavailable<>(Outcome.Reason.OVERLOADED, true));
                    }
                }
            }
        });
    }
}
