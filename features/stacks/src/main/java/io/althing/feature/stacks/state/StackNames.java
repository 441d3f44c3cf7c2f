package io.althing.feature.stacks.state;

import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;

/// Validates the names of stacks, and maps them to the keys for which roles grant permissions.
public final class StackNames {
    @Limit(of = "name of a stack", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    private static final int NAME_CHARS_MAX = 200;

    private StackNames() {}

    /// Validates the name of a stack and returns it.
    ///
    /// @throws IllegalArgumentException if the name is not valid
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

    /// Returns the key whose permission allows reading or writing the stack's state, and taking its
    /// lock.
    public static Bytes stateKey(String name) {
        return Bytes.utf8("stacks/state/" + name);
    }

    /// Returns the key whose permission allows administering the stack, such as forcing an unlock,
    /// restoring a version, or changing the policy.
    public static Bytes adminKey(String name) {
        return Bytes.utf8("stacks/admin/" + name);
    }

    static Bytes approveKey(String name) {
        return Bytes.utf8("stacks/approve/" + name);
    }
}
