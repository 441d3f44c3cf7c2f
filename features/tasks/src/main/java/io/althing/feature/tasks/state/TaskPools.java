package io.althing.feature.tasks.state;

import io.althing.store.auth.AuthState;
import io.althing.store.data.Bytes;
import java.util.regex.Pattern;

/// The names of pools. A *pool* is a set of nodes together with the jobs that run on them. The
/// processes of one pool trust each other, and know nothing of other pools.
public final class TaskPools {
    /// The stored form of the pool that users call `default`.
    public static final String DEFAULT = "";

    private static final String DEFAULT_NAME = "default";
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,63}");

    private TaskPools() {}

    /// Returns the stored form of a name from a request.
    ///
    /// @throws IllegalArgumentException if the name is not valid
    public static String parse(String name) {
        TaskLimits.require(
                NAME.matcher(name).matches(),
                "the name of a pool must have 1 to 64 lower-case letters, digits and hyphens, and begin with a letter");
        return name.equals(DEFAULT_NAME) ? DEFAULT : name;
    }

    /// Returns the owner whose share a pool uses. All pools of a team have one owner, and any other
    /// pool is its own owner.
    public static String ownerOf(AuthState auth, String pool) {
        String team = auth.ownerOfName(pool);
        return team.isEmpty() ? pool : team;
    }

    public static String nameOf(String pool) {
        return pool.isEmpty() ? DEFAULT_NAME : pool;
    }

    /// Returns the key for which roles grant access to a pool.
    public static Bytes permissionKey(String pool) {
        return Bytes.utf8(pool.isEmpty() ? "task-workers" : "task-workers/" + pool);
    }
}
