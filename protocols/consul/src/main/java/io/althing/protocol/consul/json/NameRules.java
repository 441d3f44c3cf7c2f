package io.althing.protocol.consul.json;

import io.althing.protocol.consul.http.ApiException;
import io.althing.store.data.Limit;

/// Checks the names that clients choose.
public final class NameRules {
    @Limit(of = "name or ID", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    private static final int CHARACTERS_MAX = 255;

    private NameRules() {}

    /// Returns the name if it is valid: 1 to 255 characters, without control characters.
    ///
    /// @param what the kind of name for the error message, such as `service name`
    /// @throws ApiException if the name is not valid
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
