package io.althing.store.auth;

import io.althing.store.data.Limit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Remembers when users and teams were deleted, by their names. A new user with the name of a
/// deleted one therefore inherits nothing. Immutable.
///
/// Whatever refers to a user only by name carries a time, its *stamp*. The reference is void if the
/// name was deleted after that time. A lease, an entry of an ACL or a role binding gets its stamp
/// from [#stampOf] when it is written. The stamp of a certificate is the start of its validity.
///
/// @param millis the dates of the deletions, by the name of a user or by a [Team#ownRole]
public record DeletedNames(SortedMap<String, Long> millis) {

    public static final DeletedNames NONE = new DeletedNames(new TreeMap<>());

    @Limit(
            of = "remembered names of deleted users",
            per = Limit.Per.OWNER,
            beyond = "the oldest is forgotten",
            harmless = "its date then applies to all new users")
    private static final int UNUSED_MAX = 1_000;

    /// Followed by an owner, this is the entry with the latest date of that owner's forgotten names.
    private static final String FORGOTTEN = "\0";

    public DeletedNames {
        millis = Collections.unmodifiableSortedMap(millis);
    }

    /// Returns whether a reference with this stamp was meant for an earlier holder of the name.
    public boolean isOutdated(String name, long stamp) {
        return millis.get(name) instanceof Long deletedMillis && stamp < deletedMillis;
    }

    /// Returns the stamp for a reference to the current holder of a name, or to the next holder if
    /// there is none. It is 0 for a name that was never deleted.
    public static long stampOf(AuthState auth, String name) {
        SortedMap<String, Long> millis = auth.deletedNames().millis;
        long own = millis.getOrDefault(name, 0L);
        if (own != 0 || millis.isEmpty() || isUsed(auth, name) || isExempt(name)) {
            return own;
        }
        return Math.max(millis.getOrDefault(FORGOTTEN, 0L), millis.getOrDefault(FORGOTTEN + name.split("-", 2)[0], 0L));
    }

    /// Returns the state after a change, with the names that the change has deleted or added.
    public static AuthState record(AuthState before, AuthState after, long nowMillis) {
        var next = new TreeMap<>(before.deletedNames().millis);
        onlyIn(before, after).forEach(name -> next.put(name, Math.max(nowMillis, stampOf(before, name) + 1)));
        onlyIn(after, before).forEach(name -> next.put(name, stampOf(before, name)));
        next.values().removeIf(stamp -> stamp == 0);
        forgetOldest(after, next);
        return after.with(new DeletedNames(next));
    }

    private static void forgetOldest(AuthState auth, SortedMap<String, Long> millis) {
        var counts = new TreeMap<String, Integer>();
        List<String> newestFirst = millis.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .toList()
                .reversed();
        for (String name : newestFirst) {
            String forgotten = FORGOTTEN + auth.ownerOfName(name.replace(FORGOTTEN, ""));
            if (!isUsed(auth, name)
                    && !name.equals(forgotten)
                    && counts.merge(forgotten, 1, Integer::sum) > UNUSED_MAX) {
                millis.merge(forgotten, Objects.requireNonNull(millis.remove(name)), Math::max);
            }
        }
    }

    private static Stream<String> onlyIn(AuthState auth, AuthState other) {
        return Stream.concat(
                        auth.users().keySet().stream(),
                        auth.roles().keySet().stream().filter(Team::isOwnRole))
                .filter(name -> !isUsed(other, name) && !isExempt(name));
    }

    private static boolean isUsed(AuthState auth, String name) {
        return auth.user(name) != null || Team.isOwnRole(name) && auth.role(name) != null;
    }

    /// These names stand for a function and never pass to someone else.
    private static boolean isExempt(String name) {
        return name.equals(User.ROOT) || name.startsWith(User.ANONYMOUS_PREFIX);
    }
}
