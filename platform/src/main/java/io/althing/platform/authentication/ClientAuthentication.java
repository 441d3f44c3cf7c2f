package io.althing.platform.authentication;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.authentication.PasswordHasher.PasswordCheck;
import io.althing.platform.endpoint.CertificateUser;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.usage.ClientMeter;
import io.althing.platform.usage.LoginAudit;
import io.althing.store.auth.AccessToken;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.module.ClusterTime;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Identifies the cluster user on whose behalf a client of one protocol acts. Get an instance from
/// `ProtocolContext.authentication`.
///
/// While authentication is on, a client without a login acts as the user `anonymous@PROTOCOL`. If
/// that user does not exist, the client has no permissions. The store checks the permissions for
/// keys, so pass the caller with every read and write.
///
/// Thread-safe. No method blocks.
public final class ClientAuthentication {
    private final String protocol;
    private final String anonymousUser;
    private final Member member;
    private final TokenProvider tokenProvider;
    private final DiagnosisLogins diagnosisLogins;
    private final PasswordHasher passwordHasher;
    private final LoginAudit loginAudit;
    private final UncheckedPasswords uncheckedPasswords;
    private final Supplier<Optional<IdTokens>> idTokens;

    public ClientAuthentication(
            String protocol,
            Member member,
            TokenProvider tokenProvider,
            DiagnosisLogins diagnosisLogins,
            PasswordHasher passwordHasher,
            LoginAudit loginAudit,
            UncheckedPasswords uncheckedPasswords,
            Supplier<Optional<IdTokens>> idTokens) {
        this.idTokens = idTokens;
        this.loginAudit = loginAudit;
        this.uncheckedPasswords = uncheckedPasswords;
        this.diagnosisLogins = diagnosisLogins;
        this.protocol = protocol;
        this.anonymousUser = User.ANONYMOUS_PREFIX + protocol;
        this.member = member;
        this.tokenProvider = tokenProvider;
        this.passwordHasher = passwordHasher;
    }

    /// Returns the caller for a client without a login. That is the user `anonymous@PROTOCOL` if
    /// authentication is on and that user exists, and otherwise [Caller#ANONYMOUS].
    public Caller anonymous() {
        AuthState authState = member.store().auth();
        return authState.isEnabled() && authState.user(anonymousUser) != null
                ? Caller.of(anonymousUser)
                : Caller.ANONYMOUS;
    }

    /// Returns the access that clients without a login have while authentication is on: `none`,
    /// `roles` (the roles of the user `anonymous@PROTOCOL`) or `root`.
    public String anonymousAccess() {
        AuthState authState = member.store().auth();
        if (authState.user(anonymousUser) == null) {
            return "none";
        }
        return authState.permissions(anonymousUser).isRoot() ? "root" : "roles";
    }

    /// Returns whether a caller currently has the access level that a route requires.
    public boolean admits(RouteAccess access, Caller caller) {
        return access.check(member.store().auth(), caller) == null;
    }

    /// Charges a request to the caller's limits, and checks that the caller has the required access
    /// level. Returns the caller.
    ///
    /// @throws RequestException `RESOURCE_EXHAUSTED` if the user exceeds a limit, `UNAUTHENTICATED`
    ///     if a login is needed, or `PERMISSION_DENIED` if the user lacks the access level
    public Caller require(RouteAccess access, Caller caller, ClientMeter meter) {
        meter.admit(caller);
        Failure failure = access.check(member.store().auth(), caller);
        if (failure == Failure.UNAUTHENTICATED) {
            throw ErrorKind.UNAUTHENTICATED.because("authentication is on: log in, or " + howToAdmit());
        }
        RequestErrors.throwIfFailed(failure);
        return caller;
    }

    /// Returns whether a password or a signature that a client has sent must be treated as no login,
    /// because authentication is off. The member logs a warning the first time.
    public boolean ignoresPassword() {
        boolean isOff = !member.store().auth().isEnabled();
        if (isOff) {
            uncheckedPasswords.report(protocol);
        }
        return isOff;
    }

    /// Returns a hint for error messages that tells the operator how to admit clients without a
    /// login.
    public String howToAdmit() {
        return "admit clients without a login with `ctl auth allow-anonymous " + protocol + " ROLE`";
    }

    /// Returns the caller that a token identifies. Without a token, returns the user of the
    /// connection's certificate. Without either, returns [#anonymous]. While authentication is off,
    /// always returns [Caller#ANONYMOUS].
    ///
    /// @param token a token from a login through etcd's API, an access token, or an ID token that
    ///     has signed in before; null if the client sent none
    /// @param certificateUser the user in the client's certificate; empty if there is none
    /// @throws RequestException if the token is invalid or has expired
    public Caller caller(@Nullable String token, CertificateUser certificateUser) {
        AuthState authState = member.store().auth();
        if (!authState.isEnabled()) {
            return Caller.ANONYMOUS;
        }
        if (token == null) {
            return certificateUser.isEmpty()
                    ? anonymous()
                    : authState.vouchedFor(certificateUser.name(), certificateUser.issuedMillis());
        }
        if (DiagnosisLogins.isDiagnosisToken(token)) {
            throw diagnosisLogins.refusal(authState, token);
        }
        ClusterTime now = member.tokenTime();
        if ((AccessTokens.isSecret(token) || token.indexOf('.') > 0)
                && AccessTokens.find(authState, token, now) instanceof Caller caller) {
            return caller;
        }
        Caller caller = tokenProvider.verify(authState, token);
        if (authState.user(String.valueOf(caller.user())) instanceof User holder
                && holder.logins().token(caller.token()) instanceof AccessToken used
                && holder.logins().hasExpired(used, now)) {
            throw RequestErrors.invalidToken();
        }
        return caller;
    }

    /// Works like [#caller], but does not refuse a token only because this member does not know it
    /// yet. An access token may just have been created through another member, and an ID token must
    /// be verified at its first use. The future is already complete for all other tokens.
    ///
    /// @param address the IP address of the client
    public CompletableFuture<Caller> identify(@Nullable String token, CertificateUser certificateUser, String address) {
        try {
            return CompletableFuture.completedFuture(caller(token, certificateUser));
        } catch (RequestException e) {
            if (token != null && AccessTokens.isSecret(token)) {
                var read = new CompletableFuture<Outcome<?>>();
                member.awaitLinearizable(read::complete);
                return read.thenApply(outcome -> {
                    if (outcome instanceof Outcome.Unavailable<?> unavailable) {
                        throw RequestErrors.explained(unavailable);
                    }
                    try {
                        return caller(token, certificateUser);
                    } catch (RequestException refused) {
                        loginFailed("", address);
                        throw refused;
                    }
                });
            }
            return token != null && idTokens.get().orElse(null) instanceof IdTokens provider && provider.isOne(token)
                    ? provider.signIn(token, address)
                    : CompletableFuture.failedFuture(e);
        }
    }

    /// Returns the caller that a token of [DiagnosisLogins] identifies, or null for any other
    /// token. Use it only for requests that change nothing and return no data of users.
    public @Nullable Caller diagnosisCaller(@Nullable String token) {
        return token == null ? null : diagnosisLogins.callerOf(member.store().auth(), token);
    }

    /// Checks a user's password against the latest state of the cluster. The password can also be
    /// one of the user's tokens. After repeated wrong passwords from one address, further attempts
    /// are refused for a while. Tokens cannot be guessed, so that does not apply to them.
    ///
    /// @param address the IP address of the client, without a port
    /// @param reply is called once with the result, either on another thread or before this method
    ///     returns
    public void checkPassword(String user, String address, String password, Consumer<Outcome<CheckedPassword>> reply) {
        member.awaitLinearizable(outcome -> {
            switch (outcome) {
                case Outcome.Unavailable<?> failure -> reply.accept(failure.retyped());
                case Outcome.Answered<?> _ -> {
                    try {
                        checkPassword(
                                member.store().auth(),
                                user,
                                address,
                                password,
                                checked -> reply.accept(new Outcome.Answered<>(checked)));
                    } catch (RejectedExecutionException _) {
                        reply.accept(new Outcome.Unavailable<>(Outcome.Reason.OVERLOADED, true));
                    }
                }
            }
        });
    }

    /// Checks a password against the given users. If the password changes during the check, the
    /// resulting caller has no access.
    ///
    /// @throws RejectedExecutionException if too many checks are waiting
    public void checkPassword(
            AuthState auth, String user, String address, String password, Consumer<CheckedPassword> then) {
        Consumer<CheckedPassword> audited = checked -> {
            if (checked.check() != PasswordCheck.CORRECT) {
                loginFailed(user, address);
            }
            then.accept(checked);
        };
        if (AccessTokens.isSecret(password)) {
            audited.accept(checkToken(auth, user, password));
            return;
        }
        User known = auth.user(user);
        if (known == null && !auth.isEnabled()) {
            // Every client may list the users now, so there is no need to hide that this one is unknown.
            then.accept(new CheckedPassword(PasswordCheck.WRONG, Caller.ANONYMOUS));
            return;
        }
        passwordHasher.verify(user, address, password, known == null ? "" : known.passwordHash(), check -> {
            Caller caller =
                    known != null && check == PasswordCheck.CORRECT ? Caller.loggedIn(known, 0) : Caller.ANONYMOUS;
            audited.accept(new CheckedPassword(check, caller));
        });
    }

    /// Reports a failed login to the audit log. A protocol calls this only for secrets that it
    /// verifies itself, such as signatures.
    ///
    /// @param user the name that the client has sent; empty for none
    public void loginFailed(String user, String address) {
        loginAudit.record(protocol, user, address);
    }

    CheckedPassword checkToken(AuthState auth, String user, String secret) {
        return AccessTokens.find(auth, secret, member.tokenTime()) instanceof Caller caller
                        && user.equals(caller.user())
                ? new CheckedPassword(PasswordCheck.CORRECT, caller)
                : new CheckedPassword(PasswordCheck.WRONG, Caller.ANONYMOUS);
    }
}
