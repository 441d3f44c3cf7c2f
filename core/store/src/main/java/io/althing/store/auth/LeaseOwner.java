package io.althing.store.auth;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The user who granted a lease, and the team that pays for the lease. The team is stored with the
/// lease, so that the lease keeps counting for the team after its user has left or was deleted.
///
/// @param user empty if the lease has no owner
/// @param team null if the user was in no team
/// @param stamp see [DeletedNames]
public record LeaseOwner(String user, @Nullable Team team, long stamp) {

    private static final char SEPARATOR = '\0';
    private static final Pattern STAMPED = Pattern.compile("(?s)\0(\\d{1,18})\0(.*)");

    /// Returns the owner of a lease that a user grants now.
    public static LeaseOwner of(AuthState auth, String user) {
        return new LeaseOwner(
                user,
                auth.user(user) instanceof User known ? auth.teams().paying(known) : null,
                user.isEmpty() ? 0 : DeletedNames.stampOf(auth, user));
    }

    public static LeaseOwner decode(String stored) {
        return stored.indexOf(SEPARATOR) == 0 && STAMPED.matcher(stored) instanceof Matcher parts && parts.matches()
                ? decode(parts.group(2), Long.parseLong(parts.group(1)))
                : decode(stored, 0);
    }

    private static LeaseOwner decode(String stored, long stamp) {
        int at = stored.lastIndexOf(SEPARATOR);
        return at < 0
                ? new LeaseOwner(stored, null, stamp)
                : new LeaseOwner(stored.substring(0, at), new Team(stored.substring(at + 1)), stamp);
    }

    public String encode() {
        String names = team == null ? user : user + SEPARATOR + team.name();
        return stamp == 0 ? names : SEPARATOR + Long.toString(stamp) + SEPARATOR + names;
    }

    public long account() {
        return User.account(team == null ? user : team.ownRole());
    }

    /// Returns whether a caller is this owner. A later user of the same name is not, and neither is
    /// the user after it has left the team.
    public boolean is(AuthState auth, Caller caller) {
        return user.equals(caller.user())
                && !auth.deletedNames().isOutdated(user, stamp)
                && (team == null || auth.teams().ofUser(user).contains(team));
    }
}
