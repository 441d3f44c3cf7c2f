package io.althing.store.auth;

import io.althing.store.data.Limit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A group of users who share limits, and who together own keys, topics, services and other
/// objects. A team is stored only as ordinary roles whose names begin with `NAME:`, and a user
/// belongs to each team of which it has a role.
///
/// The team exists as long as the role `NAME:team` exists. That role holds the limits of the whole
/// team, and has no permissions. A user who has only this role belongs to the team, but may do
/// nothing yet.
public record Team(String name) {

    @Limit(of = "name of a team", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    private static final int NAME_CHARS_MAX = 24;

    /// A name has no punctuation, so that `shop-` and `shop/` cannot begin another team's names.
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9]{1," + (NAME_CHARS_MAX - 1) + "}");

    static final String OWN_ROLE = ":team";
    static final String FROZEN_ROLE = ":frozen";

    /// The three roles that every team has.
    public enum Rank {
        ADMIN,
        WRITER,
        READER
    }

    /// Returns the team with a name from a request.
    ///
    /// @throws IllegalArgumentException if the name is not valid
    public static Team checked(String name) {
        if (!isName(name)) {
            throw new IllegalArgumentException("the name of a team must have 2 to " + NAME_CHARS_MAX
                    + " lower-case letters and digits, and must begin with a letter. It cannot have hyphens or other"
                    + " punctuation, because the team shop owns all names that begin with shop-, and so would own"
                    + " those of a team shop-eu: choose a name such as shopeu");
        }
        return new Team(name);
    }

    public static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    /// Returns the team that a role belongs to if that team exists. Returns null if the name of the
    /// role does not have the form `TEAM:…`.
    static @Nullable Team namedBy(String role) {
        int colon = role.indexOf(':');
        return colon > 0 && isName(role.substring(0, colon)) ? new Team(role.substring(0, colon)) : null;
    }

    /// Returns the account of the team that owns a name such as `shop-eu`, if that team exists.
    public static long accountOfName(String name) {
        return User.account(name.split("-", 2)[0] + OWN_ROLE);
    }

    public String role(Rank rank) {
        return name
                + switch (rank) {
                    case ADMIN -> ":admin";
                    case WRITER -> ":writer";
                    case READER -> ":reader";
                };
    }

    /// Returns the name of the role that holds the team's limits. The team's usage is counted and
    /// reported under this name too.
    public String ownRole() {
        return name + OWN_ROLE;
    }

    /// Returns the name of the role whose existence freezes the team. Only root can then write the
    /// team's names. The role has no permissions and no users.
    public String frozenRole() {
        return name + FROZEN_ROLE;
    }

    /// Returns the name of the role whose existence lets the team choose ids and ports that do not
    /// have its name. The role has no permissions and no users. It is not one of the team's roles, so
    /// that only root can create it.
    public String sharedIdsRole() {
        return "shared-ids-of-" + name;
    }

    /// Returns whether a name is the [#ownRole] of some team.
    public static boolean isOwnRole(String role) {
        return role.endsWith(OWN_ROLE);
    }

    public boolean hasRole(String role) {
        return role.startsWith(name + ":");
    }

    /// Returns whether a role is one of the four that are created with the team, or its
    /// [#frozenRole].
    public boolean isBuiltIn(String role) {
        return role.equals(ownRole())
                || role.equals(frozenRole())
                || Stream.of(Rank.values()).map(this::role).anyMatch(role::equals);
    }
}
