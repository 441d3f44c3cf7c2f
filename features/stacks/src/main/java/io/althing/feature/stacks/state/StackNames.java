package io.althing.feature.stacks.state;

import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;

/// The names of stacks, and the keys whose permissions apply to them.
public final class StackNames {
    @Limit(of = "name of a stack", unit = Limit.Unit.CHARACTERS)
    private static final int NAME_CHARS_MAX = 200;

    private StackNames() {}

    /// @throws IllegalArgumentException if this is not the name of a stack
    public static String checked(String name) {
        boolean isValid = name.length() <= NAME_CHARS_MAX;
        for (String part : isValid ? name.split("/", -1) : new String[0]) {
            isValid &= part.matches("[A-Za-z0-9_.-]+") && !part.matches("\\.+");
        }
        if (!isValid) {
            throw new IllegalArgumentException("the name of a stack has up to " + NAME_CHARS_MAX + " letters, digits,"
                    + " dots, dashes and underscores, in parts with slashes between them, such as team/network");
        }
        return name;
    }

    /// Returns the key for reading and writing the state, and for its lock.
    public static Bytes stateKey(String name) {
        return Bytes.utf8("stacks/state/" + name);
    }

    /// Returns the key for what overrides other clients: a forced unlock, a restore, the policy.
    public static Bytes adminKey(String name) {
        return Bytes.utf8("stacks/admin/" + name);
    }

    static Bytes approveKey(String name) {
        return Bytes.utf8("stacks/approve/" + name);
    }
}
