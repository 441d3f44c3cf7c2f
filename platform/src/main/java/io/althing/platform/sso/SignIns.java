package io.althing.platform.sso;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.AccessTokens;
import io.althing.platform.authentication.ClientAuthentication;
import io.althing.platform.authentication.IdTokens;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.store.StoreView;
import io.althing.store.auth.AccessToken;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.cluster.RequestOrigin;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Limit;
import io.althing.store.module.ClusterTime;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Turns codes and ID tokens of the provider into users and sessions of the cluster. Thread-safe.
/// No method blocks.
final class SignIns implements IdTokens, AutoCloseable {
    /// Clients without a login can start this work, and it may wait for the provider.
    @Limit(
            of = "sign-ins in progress at a member",
            per = Limit.Per.CLUSTER,
            unshared = "the clients have not logged in, and one address gets an eighth")
    private static final int RUNNING_MAX = 128;

    @Limit(of = "sign-ins in progress from one address at a member", per = Limit.Per.CONNECTION)
    private static final int RUNNING_PER_ADDRESS_MAX = 16;

    @Limit(of = "ID token", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    private static final int TOKEN_LENGTH_MAX = 16 << 10;

    /// A person's new session.
    record SignedIn(String user, String secret, long expiresMillis) {}

    private final Member member;
    private final ClientAuthentication authentication;
    private final Executor blocking;
    private final ProviderOptions options;
    private final OpenIdProvider provider;

    /// The ID tokens that are being verified. Parallel requests with a new token share one sign-in.
    private final Map<String, CompletableFuture<Caller>> verifying = new ConcurrentHashMap<>();

    /// The address of each running task.
    @GuardedBy("itself")
    private final List<String> running = new ArrayList<>();

    SignIns(ProtocolContext context, ProviderOptions options) {
        this.member = context.member();
        this.authentication = context.authentication("native");
        this.blocking = context.blockingExecutor();
        this.options = options;
        this.provider = new OpenIdProvider(options);
    }

    CompletableFuture<OpenIdProvider.Challenge> begin(URI redirect, String address) {
        return bounded(address, () -> provider.begin(redirect));
    }

    CompletableFuture<SignedIn> finish(String code, String verifier, URI redirect, String address) {
        return bounded(address, () -> {
            ProviderPerson person = provider.redeem(code, verifier, redirect);
            String secret = AccessTokens.newSecret();
            long expiresMillis =
                    member.majorityClock().millis() + options.sessionLife().toMillis();
            var _ = record(person, AccessToken.Kind.SESSION, secret, expiresMillis, address);
            return new SignedIn(person.user(), secret, expiresMillis);
        });
    }

    /// The cluster's own JSON Web Tokens have no issuer.
    @Override
    public boolean isOne(String token) {
        String[] parts = token.split("\\.", 4);
        try {
            return parts.length == 3
                    && new String(Base64.getUrlDecoder().decode(parts[1]), StandardCharsets.UTF_8).contains("\"iss\"");
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    @Override
    public CompletableFuture<Caller> signIn(String token, String address) {
        var result = new CompletableFuture<Caller>();
        if (verifying.putIfAbsent(token, result) instanceof CompletableFuture<Caller> earlier) {
            return earlier;
        }
        Background.logFailure(bounded(address, () -> admit(token, address)).handle((caller, failure) -> {
            verifying.remove(token);
            return failure == null ? result.complete(caller) : result.completeExceptionally(failure);
        }));
        return result;
    }

    private Caller admit(String token, String address) {
        if (token.length() > TOKEN_LENGTH_MAX) {
            throw OpenIdProvider.invalid("it has more than " + TOKEN_LENGTH_MAX + " characters");
        }
        ProviderPerson person = provider.verify(token, null);
        long nowMillis = member.majorityClock().millis();
        if (person.expiresMillis() <= nowMillis) {
            throw OpenIdProvider.invalid("Expired JWT");
        }
        if (person.groups() == null) {
            // Another client may have requested fewer scopes, which must not cost the person's roles.
            throw OpenIdProvider.invalid(
                    "it lacks the claim " + options.groupsClaim() + ": request the scope that adds it");
        }
        // After a session's life, a token with a long life is verified again with the current keys.
        long expiresMillis = Math.min(
                person.expiresMillis(), nowMillis + options.sessionLife().toMillis());
        return record(person, AccessToken.Kind.ID_TOKEN, token, expiresMillis, address);
    }

    /// Stores the user and its session, and returns the caller of that session.
    private Caller record(
            ProviderPerson person, AccessToken.Kind kind, String secret, long expiresMillis, String address) {
        AuthState auth = this.<StoreView>await(member::awaitLinearizable).auth();
        ClusterTime now = member.tokenTime();
        if (!auth.isEnabled()) {
            throw ErrorKind.FAILED_PRECONDITION.because("althing: authentication is off, so no sign-in is needed");
        }
        AccessToken session = AccessTokens.stored("", kind, secret, person.issuedMillis(), expiresMillis);
        if (callerOf(auth, person, session, now) instanceof Caller known) {
            return known;
        }
        List<String> groups = Objects.requireNonNullElse(person.groups(), List.of());
        List<String> roles = new ArrayList<>(auth.existingRoles(options.roles().rolesOf(groups)));
        User user = auth.user(person.user());
        if (user != null
                && kind == AccessToken.Kind.ID_TOKEN
                && person.issuedMillis() == user.logins().signedInMillis()) {
            // This may be the token of the last sign-in, and feature level 1 does not record a later revocation.
            roles.retainAll(user.roles());
        }
        if (auth.loginsOfPerson(person.user()).isRevoked(session)) {
            throw OpenIdProvider.invalid("it was revoked: get a new one");
        }
        // People without a role must not be able to fill the log. Write only if there are roles to take away.
        boolean hasRoles = user != null && !user.roles().isEmpty();
        boolean isOutdated =
                user != null && person.issuedMillis() < user.logins().signedInMillis();
        if (hasRoles || (!roles.isEmpty() && !isOutdated)) {
            var origin = new RequestOrigin(now.dateMillis(), member.status().memberId(), address);
            Command command = new AuthChange.SignIn(person.user(), person.subject(), roles, session)
                    .onBehalfOf(Caller.of(person.user()).withOrigin(origin));
            if (this.<CommandResult>await(reply -> member.write(command, reply))
                    instanceof CommandResult.Failed failed) {
                throw RequestErrors.of(failed.failure());
            }
        }
        if (callerOf(member.store().auth(), person, session, now) instanceof Caller caller) {
            return caller;
        }
        throw ErrorKind.PERMISSION_DENIED.because(
                "althing: none of the " + groups.size() + " groups of " + person.user() + " has a role in this cluster:"
                        + " ask an administrator to check the groups, --oidc-scopes and --oidc-roles");
    }

    /// Returns the caller of a verified session, or null if it is not stored. The session is found
    /// by its name, which is the same for all spellings of an ID token.
    private static @Nullable Caller callerOf(
            AuthState auth, ProviderPerson person, AccessToken session, ClusterTime now) {
        if (auth.user(person.user()) instanceof User user
                && user.logins().subject().equals(person.subject())) {
            for (AccessToken each : user.logins().tokens()) {
                if (each.name().equals(session.name()) && !user.logins().hasExpired(each, now)) {
                    return Caller.loggedIn(user, each.id());
                }
            }
        }
        return null;
    }

    private <T> T await(Consumer<Consumer<Outcome<T>>> request) {
        var outcome = new CompletableFuture<Outcome<T>>();
        request.accept(outcome::complete);
        return switch (outcome.join()) {
            case Outcome.Answered<T>(var value) -> value;
            case Outcome.Unavailable<T> unavailable -> throw RequestErrors.explained(unavailable);
        };
    }

    private <T> CompletableFuture<T> bounded(String address, Supplier<T> task) {
        synchronized (running) {
            if (running.size() >= RUNNING_MAX
                    || running.stream().filter(address::equals).count() >= RUNNING_PER_ADDRESS_MAX) {
                return CompletableFuture.failedFuture(RequestErrors.of(Outcome.Reason.OVERLOADED));
            }
            running.add(address);
        }
        return CompletableFuture.completedFuture(address)
                .thenApplyAsync(_ -> task.get(), blocking)
                .whenComplete((_, failure) -> {
                    synchronized (running) {
                        running.remove(address);
                    }
                    ErrorKind kind = failure == null ? null : RequestErrors.kindOf(failure);
                    if (kind == ErrorKind.UNAUTHENTICATED || kind == ErrorKind.PERMISSION_DENIED) {
                        authentication.loginFailed("", address);
                    }
                });
    }

    @Override
    public void close() {
        provider.close();
    }
}
