package io.althing.client.login;

import io.althing.api.mapping.Mapping;
import io.althing.api.v1.ChangeOwnPasswordRequest;
import io.althing.api.v1.CreateTokenRequest;
import io.althing.api.v1.IssuedToken;
import io.althing.api.v1.ListTokensRequest;
import io.althing.api.v1.ListTokensResponse;
import io.althing.api.v1.LoginsGrpc;
import io.althing.api.v1.RevokeTokenRequest;
import io.althing.api.v1.RotateTokenRequest;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import java.time.Duration;
import java.util.List;

/// Manages tokens, and changes the password of this client's user. A token is a secret that
/// expires, and that works as the password of its user in every protocol. Every user manages its
/// own tokens, and administrators manage those of their users. See docs/operate/tokens.md.
///
/// In all methods, the user [#SELF] stands for the user of this client.
public final class Logins {
    public static final String SELF = "";

    private static final Mapping<IssuedToken, NewToken> ISSUED = Mapping.of(IssuedToken.class, NewToken.class);
    private static final Mapping<ListTokensResponse, Listing> LISTING =
            Mapping.of(ListTokensResponse.class, Listing.class).copy("isIncomplete", "more");

    /// The tokens of several users.
    ///
    /// @param isIncomplete whether there are more than the 10,000 tokens that one list can have
    public record Listing(List<Token> tokens, boolean isIncomplete) {}

    private final Rpc rpc;

    public Logins(Rpc rpc) {
        this.rpc = rpc;
    }

    /// Creates a token. It is refused if the user already has a token with this name.
    ///
    /// @param life at most 366 days, or 30 days for a user from single sign-on. Zero selects 90
    ///     days, or that limit if it is less
    public Answer<NewToken> createToken(String user, String name, Duration life) {
        return create(CreateTokenRequest.newBuilder().setUser(user).setName(name), life);
    }

    /// Creates a session for this client's user, which must have logged in with a password or a
    /// certificate. Unlike a token for a program, a session ends when the password changes.
    ///
    /// @param life at most 24 hours
    public Answer<NewToken> createSession(Duration life) {
        return create(CreateTokenRequest.newBuilder().setSession(true), life);
    }

    private Answer<NewToken> create(CreateTokenRequest.Builder request, Duration life) {
        return rpc.write(
                LoginsGrpc.getCreateTokenMethod(),
                request.setTtlSeconds(seconds(life)).build(),
                ISSUED);
    }

    /// Gives a token a new secret.
    ///
    /// @param life how long the new secret is valid; zero for as long as the previous one was
    /// @param overlap how long the previous secret stays valid; zero to revoke it at once
    public Answer<NewToken> rotateToken(String user, String name, Duration life, Duration overlap) {
        RotateTokenRequest request = RotateTokenRequest.newBuilder()
                .setUser(user)
                .setName(name)
                .setTtlSeconds(seconds(life))
                .setOverlapSeconds(seconds(overlap))
                .build();
        return rpc.write(LoginsGrpc.getRotateTokenMethod(), request, ISSUED);
    }

    /// Revokes a token, and ends the connections and watches that use it. Completes with the name.
    ///
    /// @param name the token; empty for the one with which this client has logged in
    public Answer<String> revokeToken(String user, String name) {
        RevokeTokenRequest request =
                RevokeTokenRequest.newBuilder().setUser(user).setName(name).build();
        return rpc.write(LoginsGrpc.getRevokeTokenMethod(), request, response -> name);
    }

    /// Returns the tokens and sessions of a user, the oldest first.
    public Answer<List<Token>> tokensOf(String user) {
        var request = ListTokensRequest.newBuilder().setUser(user);
        return rpc.read(LoginsGrpc.getListTokensMethod(), request.build(), LISTING.andThen(Listing::tokens));
    }

    /// Returns the tokens of all users whose tokens this client may manage, sorted by user.
    public Answer<Listing> allTokens() {
        var request = ListTokensRequest.newBuilder().setAll(true);
        return rpc.read(LoginsGrpc.getListTokensMethod(), request.build(), LISTING);
    }

    /// Changes the password of this client's user, and completes with true. If this client has
    /// logged in with the old password, connect again with the new one.
    public Answer<Boolean> changePassword(String oldPassword, String newPassword) {
        ChangeOwnPasswordRequest request = ChangeOwnPasswordRequest.newBuilder()
                .setOldPassword(oldPassword)
                .setNewPassword(newPassword)
                .build();
        return rpc.write(LoginsGrpc.getChangePasswordMethod(), request, response -> true);
    }

    /// Rounds up, so that a short life does not become zero, which selects the default.
    private static long seconds(Duration duration) {
        if (duration.isNegative()) {
            throw new IllegalArgumentException("a duration must not be negative, but is " + duration);
        }
        return duration.plusNanos(999_999_999).toSeconds();
    }
}
