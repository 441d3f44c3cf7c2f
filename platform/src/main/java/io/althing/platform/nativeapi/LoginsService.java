package io.althing.platform.nativeapi;

import io.althing.api.v1.ChangeOwnPasswordRequest;
import io.althing.api.v1.ChangeOwnPasswordResponse;
import io.althing.api.v1.CreateTokenRequest;
import io.althing.api.v1.IssuedToken;
import io.althing.api.v1.ListTokensRequest;
import io.althing.api.v1.ListTokensResponse;
import io.althing.api.v1.LoginsGrpc;
import io.althing.api.v1.RevokeTokenRequest;
import io.althing.api.v1.RevokeTokenResponse;
import io.althing.api.v1.RotateTokenRequest;
import io.althing.api.v1.TokenInfo;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.AccessTokens;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.authentication.PasswordHasher;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.store.StoreView;
import io.althing.store.auth.AccessToken;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.command.AuthChange;
import io.althing.store.command.CommandResult;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.data.Limit;
import io.althing.store.module.ClusterTime;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Implements `althing.v1.Logins`, which manages tokens and changes the caller's own password.
/// Secrets are created and hashed here, so that only hashes reach the log.
final class LoginsService extends LoginsGrpc.LoginsImplBase {
    @Limit(of = "life of a token", per = Limit.Per.REQUEST)
    private static final Duration LIFE_MAX = Duration.ofDays(366);

    /// The cluster does not learn when the provider disables a person, so these tokens are shorter.
    @Limit(of = "life of a token of a user from single sign-on", per = Limit.Per.REQUEST)
    private static final Duration PROVIDER_LIFE_MAX = Duration.ofDays(30);

    @Limit(of = "life of a session from a password", per = Limit.Per.REQUEST)
    private static final Duration SESSION_LIFE_MAX = Duration.ofHours(24);

    private static final Duration LIFE_DEFAULT = Duration.ofDays(90);
    private static final int LISTED_MAX = 10_000;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

    private final Member member;
    private final ProtocolContext context;

    LoginsService(ProtocolContext context) {
        this.member = context.member();
        this.context = context;
    }

    @Override
    public void createToken(CreateTokenRequest request, StreamObserver<IssuedToken> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        UnaryResponses.whenLinearizable(member, call, store -> {
            User user = holderOfNewSecret(store, caller, request.getUser());
            String name = request.getName();
            if (request.getSession()) {
                if (caller.token() != 0 || !user.name().equals(caller.user()) || !name.isEmpty()) {
                    throw invalid("a session has no name, is for the caller itself, and needs a login with a password");
                }
            } else if (!NAME.matcher(name).matches() || name.startsWith(AccessTokens.SESSION_PREFIX)) {
                throw invalid("the name of a token must have 1 to 64 letters, digits, dots, hyphens and underscores,"
                        + " and must not begin with " + AccessTokens.SESSION_PREFIX);
            }
            var kind = request.getSession() ? AccessToken.Kind.SESSION : AccessToken.Kind.PROGRAM;
            Duration life = life(
                    request.getTtlSeconds(), LIFE_DEFAULT, request.getSession() ? SESSION_LIFE_MAX : lifeMax(user));
            issue(call, caller, user, name, kind, life, token -> new AuthChange.AddToken(user.name(), token));
        });
    }

    @Override
    public void rotateToken(RotateTokenRequest request, StreamObserver<IssuedToken> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        UnaryResponses.whenLinearizable(member, call, store -> {
            User user = holderOfNewSecret(store, caller, request.getUser());
            AccessToken old = user.logins().tokens().stream()
                    .filter(each -> each.name().equals(request.getName()) && each.kind() == AccessToken.Kind.PROGRAM)
                    .findFirst()
                    .orElseThrow(() -> RequestErrors.of(Failure.TOKEN_NOT_FOUND));
            long overlapSeconds = request.getOverlapSeconds();
            if (overlapSeconds < 0 || overlapSeconds > LIFE_MAX.toSeconds()) {
                throw invalid("the overlap must be from 0 seconds to " + LIFE_MAX.toDays() + " days");
            }
            Duration before = Duration.ofMillis(old.expiresMillis() - old.createdMillis());
            issue(
                    call,
                    caller,
                    user,
                    old.name(),
                    old.kind(),
                    life(request.getTtlSeconds(), before, lifeMax(user)),
                    token -> new AuthChange.RotateToken(
                            user.name(), token, token.createdMillis() + overlapSeconds * 1_000));
        });
    }

    private void issue(
            StreamObserver<IssuedToken> call,
            Caller caller,
            User user,
            String name,
            AccessToken.Kind kind,
            Duration life,
            Function<AccessToken, AuthChange> command) {
        String secret = AccessTokens.newSecret();
        long nowMillis = member.majorityClock().millis();
        AccessToken token = AccessTokens.stored(name, kind, secret, nowMillis, nowMillis + life.toMillis());
        write(
                call,
                caller,
                command.apply(token),
                IssuedToken.newBuilder()
                        .setToken(info(user, token, caller))
                        .setSecret(secret)
                        .build());
    }

    private <A> void write(StreamObserver<A> call, Caller caller, AuthChange command, A response) {
        member.write(
                command.onBehalfOf(caller), UnaryResponses.respondWith(call, CommandResult.Done.class, _ -> response));
    }

    private static Duration lifeMax(User user) {
        return user.logins().isOfProvider() ? PROVIDER_LIFE_MAX : LIFE_MAX;
    }

    private static Duration life(long seconds, Duration usual, Duration max) {
        if (seconds < 0 || seconds > max.toSeconds()) {
            throw invalid(
                    "this token can be valid for at most " + max.toDays() + (max.toDays() == 1 ? " day" : " days"));
        }
        return Duration.ofSeconds(seconds > 0 ? seconds : Math.min(usual.toSeconds(), max.toSeconds()));
    }

    /// Returns the user whose tokens a request is about, if the caller may manage them.
    private static User holder(StoreView store, Caller caller, String given) {
        if (given.isEmpty() && caller.isAnonymous()) {
            throw store.auth().isEnabled()
                    ? RequestErrors.of(Failure.UNAUTHENTICATED)
                    : invalid("authentication is off, so the caller is no user: name the user of the token");
        }
        String name = given.isEmpty() ? Objects.requireNonNull(caller.user()) : given;
        RequestErrors.throwIfFailed(store.authorizer().checkTokensOf(caller, name));
        if (store.auth().user(name) instanceof User user) {
            return user;
        }
        throw RequestErrors.of(Failure.USER_NOT_FOUND);
    }

    private static User holderOfNewSecret(StoreView store, Caller caller, String given) {
        User user = holder(store, caller, given);
        if (user.name().startsWith(User.ANONYMOUS_PREFIX)) {
            throw invalid("the user " + user.name() + " stands for clients without a login, and has no tokens");
        }
        if (user.name().equals(caller.user())
                && AccessTokens.of(store.auth(), caller) instanceof AccessToken used
                && !used.kind().isOfPerson()) {
            throw ErrorKind.FAILED_PRECONDITION.because(
                    "althing: a token for programs cannot create or rotate the tokens of its own user: log in with the"
                            + " password or through single sign-on, or ask an administrator");
        }
        return user;
    }

    @Override
    public void listTokens(ListTokensRequest request, StreamObserver<ListTokensResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        UnaryResponses.respondLinearizable(member, call, store -> {
            var authorizer = store.authorizer();
            Stream<User> users = request.getAll()
                    ? store.auth().users().values().stream()
                            .filter(user -> !user.logins().tokens().isEmpty()
                                    && authorizer.checkTokensOf(caller, user.name()) == null)
                    : Stream.of(holder(store, caller, request.getUser()));
            ClusterTime now = member.tokenTime();
            List<TokenInfo> tokens = users.flatMap(user -> user.logins().tokens().stream()
                            .filter(token -> !user.logins().hasExpired(token, now))
                            .map(token -> info(user, token, caller)))
                    .limit(LISTED_MAX + 1)
                    .toList();
            return ListTokensResponse.newBuilder()
                    .addAllTokens(tokens.subList(0, Math.min(LISTED_MAX, tokens.size())))
                    .setMore(tokens.size() > LISTED_MAX)
                    .build();
        });
    }

    private static TokenInfo info(User user, AccessToken token, Caller caller) {
        return TokenInfo.newBuilder()
                .setUser(user.name())
                .setName(token.name())
                .setKind(TokenInfo.Kind.valueOf(token.kind().name()))
                .setCreatedMillis(token.createdMillis())
                .setExpiresMillis(token.expiresMillis())
                .setCurrent(token.id() == caller.token())
                .build();
    }

    @Override
    public void revokeToken(RevokeTokenRequest request, StreamObserver<RevokeTokenResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        UnaryResponses.whenLinearizable(member, call, store -> {
            User user = holder(store, caller, request.getUser());
            String name = request.getName().isEmpty() && user.logins().token(caller.token()) instanceof AccessToken used
                    ? used.name()
                    : request.getName();
            if (!user.logins().has(token -> token.name().equals(name))) {
                throw RequestErrors.of(Failure.TOKEN_NOT_FOUND);
            }
            write(
                    call,
                    caller,
                    new AuthChange.RevokeToken(user.name(), name),
                    RevokeTokenResponse.getDefaultInstance());
        });
    }

    @Override
    public void changePassword(ChangeOwnPasswordRequest request, StreamObserver<ChangeOwnPasswordResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        String oldPassword = request.getOldPassword();
        String newPassword = request.getNewPassword();
        UnaryResponses.whenLinearizable(member, call, store -> {
            if (!store.auth().isEnabled()) {
                throw invalid("authentication is off, so the caller is no user: use `ctl user passwd NAME`");
            }
            User user = holder(store, caller, "");
            if (user.logins().isOfProvider()) {
                throw RequestErrors.of(Failure.USER_OF_PROVIDER);
            }
            if (newPassword.isEmpty() || PasswordHasher.isTooLong(newPassword) || AccessTokens.isSecret(newPassword)) {
                throw invalid("the new password must have 1 to " + PasswordHasher.BYTES_MAX
                        + " bytes, and must not be a token");
            }
            String address = Objects.requireNonNull(caller.origin()).address();
            Consumer<String> save = hash -> write(
                    call,
                    caller,
                    new AuthChange.ChangeOwnPassword(user.name(), user.passwordRevision(), hash),
                    ChangeOwnPasswordResponse.getDefaultInstance());
            String payer = store.auth().payerOf(user.name());
            PasswordHasher hasher = context.passwordHasher();
            queue(
                    call,
                    () -> hasher.verify(user.name(), address, oldPassword, user.passwordHash(), check -> {
                        switch (check) {
                            case CORRECT -> queue(call, () -> hasher.hash(payer, newPassword, save));
                            case WRONG -> {
                                context.authentication("native").loginFailed(user.name(), address);
                                call.onError(invalid("the current password is wrong"));
                            }
                            case THROTTLED -> call.onError(invalid("too many wrong passwords: wait a few seconds"));
                        }
                    }));
        });
    }

    /// Runs a task that queues work at the [PasswordHasher], and reports a full queue as overload.
    private static void queue(StreamObserver<?> call, Runnable task) {
        try {
            task.run();
        } catch (RejectedExecutionException _) {
            call.onError(RequestErrors.of(Outcome.Reason.OVERLOADED));
        }
    }

    static RequestException invalid(String text) {
        return RequestErrors.of(new IllegalArgumentException(text));
    }
}
