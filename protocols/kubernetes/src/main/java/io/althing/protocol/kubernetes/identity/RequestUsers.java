package io.althing.protocol.kubernetes.identity;

import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.PodHeaders;
import io.althing.feature.kubernetes.object.UserInfo;
import io.althing.feature.kubernetes.rbac.AccessRequest;
import io.althing.feature.kubernetes.rbac.Authorization;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.authentication.ClientAuthentication;
import io.althing.platform.authentication.TokenCallers;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.kubernetes.http.KubernetesCall;
import io.althing.protocol.kubernetes.http.StatusResponses;
import io.althing.store.auth.Caller;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Authenticates the user of a request, and checks the user's permissions. Its methods may block.
public final class RequestUsers {
    private final Member member;
    private final ClientAuthentication authentication;
    private final TokenCallers callers;
    private final SignedTokens tokens;
    private final Authorization authorization;

    public RequestUsers(
            Member member, ClientAuthentication authentication, SignedTokens tokens, Authorization authorization) {
        this.member = member;
        this.authentication = authentication;
        this.callers = new TokenCallers(member, authentication);
        this.tokens = tokens;
        this.authorization = authorization;
    }

    /// Authenticates a request, and counts it against the limits of its user.
    ///
    /// @return a supplier of the user with its current groups, which throws once the credentials
    ///     have been revoked
    public Supplier<UserInfo> identify(KubernetesCall call) {
        Supplier<UserInfo> sender = authenticate(call);
        if (call.headers().names().stream().noneMatch(name -> name.regionMatches(true, 0, "Impersonate-", 0, 12))) {
            return sender;
        }

        return () -> impersonated(sender.get(), call.headers());
    }

    boolean isOn() {
        return member.store().auth().isEnabled();
    }

    private Supplier<UserInfo> authenticate(KubernetesCall call) {
        String token = TokenCallers.token(call.headers());
        boolean isOn = isOn();
        String podAccount = PodConnections.accountOf(call);
        if (!isOn && podAccount != null) {
            return ofPod(call, token, podAccount);
        }
        if (isOn && SignedTokens.isSigned(token)) {
            Supplier<UserInfo> user = ofToken(token, List.of(SignedTokens.AUDIENCE));
            authentication.require(
                    RouteAccess.USER, user.get().caller(), call.client().meter());
            return user;
        }
        Caller caller = callers.find(RouteAccess.USER, token, call.client()).join();
        if (tokens.isForTests(token)) {
            // The token selects the identity, and the limits remain those of the sender.
            Supplier<UserInfo> account = ofToken(token, List.of(SignedTokens.AUDIENCE));
            return () -> authorization.named(caller, account.get().name());
        }
        return () -> {
            // A request of a pod must not gain all rights when authentication is turned off.
            if (podAccount != null && !isOn()) {
                throw StatusResponses.unauthorized("authentication was turned off: send the request again");
            }
            if (!authentication.admits(RouteAccess.USER, caller)) {
                throw StatusResponses.unauthorized(
                        "the user was deleted, its password or token has ended, or authentication was enabled: log in");
            }
            return authorization.userOf(caller);
        };
    }

    /// Authenticates a pod while authentication is off. Anyone can sign a token then, so the token
    /// counts only if it names the account that the pod's node has announced.
    private Supplier<UserInfo> ofPod(KubernetesCall call, String token, String account) {
        if (!tokens.isForTests(token)) {
            throw StatusResponses.unauthorized("a pod must send the token of its service account");
        }
        Supplier<UserInfo> user = ofToken(token, List.of(SignedTokens.AUDIENCE));
        String name = user.get().name();
        if (!name.startsWith(Authorization.SERVICE_ACCOUNT_PREFIX)
                || !(account.equals(name) || account.equals(PodHeaders.ANY_ACCOUNT))) {
            throw StatusResponses.unauthorized(
                    "while authentication is off, a pod can use only the token of its own service account");
        }
        Caller caller = callers.find(RouteAccess.USER, "", call.client()).join();
        return () -> authorization.named(caller, user.get().name());
    }

    /// Verifies a signed token, and returns a supplier of its user.
    ///
    /// @param audiences the accepted audiences; the token must name at least one of them
    Supplier<UserInfo> ofToken(String token, List<String> audiences) {
        SignedTokens.TokenClaims claims = tokens.verify(token);
        if (Collections.disjoint(claims.audiences(), audiences)) {
            throw StatusResponses.unauthorized(
                    "token audiences " + claims.audiences() + " is invalid for the target audiences " + audiences);
        }
        withLatestState(() -> tokens.requireUnrevoked(claims));
        return () -> {
            tokens.requireUnrevoked(claims);
            return authorization.named(claims.caller(), claims.subject());
        };
    }

    /// Checks that the user of a request may perform an action.
    ///
    /// @throws ApiStatusException 403 if the request is not allowed
    public void require(KubernetesCall call, AccessRequest request) {
        withLatestState(() -> authorization.require(call.user(), request));
    }

    /// Runs a check. If it fails, waits until this member has caught up, and runs it again, because
    /// the permission may just have been granted at another member.
    private void withLatestState(Runnable check) {
        try {
            check.run();
        } catch (ApiStatusException _) {
            catchUp();
            check.run();
        }
    }

    void catchUp() {
        var caughtUp = new CompletableFuture<Outcome<?>>();
        member.awaitLinearizable(caughtUp::complete);
        if (caughtUp.join() instanceof Outcome.Unavailable<?>(var reason, var _, var _)) {
            throw RequestErrors.of(new Outcome.Unavailable<>(reason, true));
        }
    }

    private UserInfo impersonated(UserInfo sender, HttpHeaders headers) {
        String name = headers.get("Impersonate-User", "");
        if (name.isEmpty()
                || headers.names().stream()
                        .map(each -> each.toLowerCase(Locale.ROOT))
                        .anyMatch(each -> each.equals("impersonate-uid") || each.startsWith("impersonate-extra-"))) {
            throw ApiStatusException.badRequest(
                    "impersonation needs a user, and may name groups; users have no uid and no extra fields here");
        }
        String[] account = name.split(":", -1);
        authorization.require(
                sender,
                name.startsWith(Authorization.SERVICE_ACCOUNT_PREFIX) && account.length == 4
                        ? AccessRequest.of("impersonate", ApiResource.SERVICE_ACCOUNTS, account[2], account[3])
                        : new AccessRequest("impersonate", "", "users", "", "", name));
        List<String> groups = headers.getAll("Impersonate-Group");
        if (groups.isEmpty()) {
            return authorization.named(sender.caller(), name);
        }
        groups.forEach(
                group -> authorization.require(sender, new AccessRequest("impersonate", "", "groups", "", "", group)));
        return new UserInfo(
                sender.caller(),
                name,
                Stream.concat(groups.stream(), Stream.of(Authorization.AUTHENTICATED))
                        .distinct()
                        .toList());
    }
}
