package io.althing.protocol.consul.json;

import io.althing.protocol.consul.http.ApiException;
import io.althing.store.data.Limit;

/// Checks the names that clients choose.
public final class NameRules {
    @Limit(of = "name or ID", unit = Limit.Unit.CHARACTERS)
    private static final int CHARACTERS_MAX = 255;

    private NameRules() {}

    /// @param what for the error, such as `service name`
    /// @throws ApiException if the name cannot be used
    public static String checked(String what, String name) {
        if (name.isEmpty()) {
            throw ApiException.badRequest("Missing " + what);
        }
        if (name.length() > CHARACTERS_MAX || name.chars().anyMatch(Character::isISOControl)) {
            throw ApiException.badRequest("Invalid " + what + ": it must have at most " + CHARACTERS_MAX
                    + " characters and no control characters");
        }
        return name;
    }
}
