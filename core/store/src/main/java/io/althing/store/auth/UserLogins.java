package io.althing.store.auth;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.ExpiryTime;
import io.althing.store.data.Limit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The ways in which a user logs in besides a password: its tokens, and its account at an OpenID
/// provider. Immutable.
///
/// @param tokens the oldest first
/// @param subject the provider and its identifier of the person; empty for a local user
/// @param signedInMillis when the user's roles were last decided: the provider issued the ID token
///     from which they come, or an administrator revoked a role. Older ID tokens do not change the
///     roles
/// @param revokedMillis ID tokens that were issued up to this time are no longer accepted as new
///     sessions. Otherwise a revoked ID token would sign in again with its next request
public record UserLogins(List<AccessToken> tokens, String subject, long signedInMillis, long revokedMillis) {
    public static final UserLogins NONE = new UserLogins(List.of(), "", 0, 0);

    @Limit(of = "tokens of a user", per = Limit.Per.OWNER)
    public static final int TOKENS_MAX = 32;

    @Limit(
            of = "sessions of a user from sign-ins and ID tokens",
            per = Limit.Per.OWNER,
            beyond = "the oldest one ends",
            harmless = "its client must sign in again")
    public static final int SESSIONS_MAX = 32;

    @Limit(
            of = "users from single sign-on",
            per = Limit.Per.CLUSTER,
            unshared = "only persons whom the provider knows can add a user")
    public static final int PROVIDER_USERS_MAX = 5_000;

    @Limit(
            of = "time without a sign-in of a user from single sign-on",
            per = Limit.Per.OWNER,
            unit = Limit.Unit.MILLISECONDS,
            beyond = "the user is deleted")
    public static final long IDLE_MILLIS_MAX = 90L * 24 * 3_600 * 1_000;

    public UserLogins {
        tokens = List.copyOf(tokens);
    }

    public boolean isOfProvider() {
        return !subject.isEmpty();
    }

    /// Returns the token with this [AccessToken#id], or null if there is none.
    public @Nullable AccessToken token(long id) {
        for (AccessToken token : tokens) {
            if (token.id() == id) {
                return token;
            }
        }
        return null;
    }

    public boolean has(Predicate<AccessToken> condition) {
        return tokens.stream().anyMatch(condition);
    }

    /// Returns whether the user has as many tokens for programs as it may have.
    public boolean isFull() {
        return tokens.stream()
                        .filter(token -> token.kind() == AccessToken.Kind.PROGRAM)
                        .count()
                >= TOKENS_MAX;
    }

    /// Adds a token. If that makes too many sessions, the oldest session ends.
    public UserLogins with(AccessToken token) {
        var next = new ArrayList<>(without(each -> each.id() == token.id()).tokens);
        next.add(token);
        var sessions = next.stream().filter(each -> each.kind().isOfPerson()).toList();
        if (sessions.size() > SESSIONS_MAX) {
            next.remove(sessions.getFirst());
        }
        return withTokens(next);
    }

    public UserLogins without(Predicate<AccessToken> condition) {
        return withTokens(tokens.stream().filter(condition.negate()).toList());
    }

    /// Gives a token a new secret. Only the last secret stays valid beside it, until
    /// `oldUntilMillis`.
    public UserLogins rotated(AccessToken token, long oldUntilMillis) {
        var kept = tokens.stream()
                .filter(each -> !each.name().equals(token.name())
                        || (each.kind() == AccessToken.Kind.PROGRAM && oldUntilMillis > token.createdMillis()))
                .map(each -> each.name().equals(token.name()) ? each.replacedUntil(oldUntilMillis) : each)
                .toList();
        return withTokens(kept).with(token);
    }

    /// Removes all secrets of a token.
    public UserLogins revoked(String name) {
        long until = tokens.stream()
                .filter(each -> each.name().equals(name) && each.kind() == AccessToken.Kind.ID_TOKEN)
                .mapToLong(AccessToken::createdMillis)
                .reduce(revokedMillis, Math::max);
        return new UserLogins(without(each -> each.name().equals(name)).tokens, subject, signedInMillis, until);
    }

    /// Returns whether a session must be refused because an ID token of its age was revoked.
    public boolean isRevoked(AccessToken session) {
        return session.kind() == AccessToken.Kind.ID_TOKEN && session.createdMillis() <= revokedMillis;
    }

    /// Returns whether one of these tokens has expired. The provider gives the expiry of an ID
    /// token as a date. All other tokens were requested for a duration.
    public boolean hasExpired(AccessToken token, ExpiryTime now) {
        return switch (token.kind()) {
            case ID_TOKEN -> token.expiresMillis() <= now.dateMillis();
            case PROGRAM, SESSION -> now.hasEnded(token.createdMillis(), token.expiresMillis());
            case REPLACED -> now.hasEnded(rotationMillis(token), token.expiresMillis());
        };
    }

    private long rotationMillis(AccessToken replaced) {
        return tokens.stream()
                .filter(each -> each.name().equals(replaced.name()))
                .mapToLong(AccessToken::createdMillis)
                .reduce(0, Math::max);
    }

    /// Returns whether a token has expired, or a user of the provider without tokens has been idle
    /// for too long.
    public boolean needsCleanUp(ExpiryTime now) {
        return tokens.isEmpty()
                ? isOfProvider() && now.hasEnded(signedInMillis, signedInMillis + IDLE_MILLIS_MAX)
                : has(token -> hasExpired(token, now));
    }

    /// Returns the earliest date at which [#needsCleanUp] can be true, or [Long#MAX_VALUE] for never.
    public long nextExpiryMillis() {
        return tokens.stream()
                .mapToLong(AccessToken::expiresMillis)
                .min()
                .orElse(isOfProvider() ? signedInMillis + IDLE_MILLIS_MAX : Long.MAX_VALUE);
    }

    public UserLogins withRolesDecidedAt(long millis) {
        return new UserLogins(tokens, subject, millis, revokedMillis);
    }

    private UserLogins withTokens(List<AccessToken> next) {
        return new UserLogins(next, subject, signedInMillis, revokedMillis);
    }

    public ByteWriter write(ByteWriter out) {
        out.writeVarint(tokens.size());
        tokens.forEach(token -> token.write(out));
        return out.writeText(subject).writeLong(signedInMillis).writeLong(revokedMillis);
    }

    public static UserLogins read(ByteReader in) {
        var tokens = in.readList(AccessToken::read);
        return new UserLogins(tokens, in.readText(), in.readLong(), in.readLong());
    }
}
