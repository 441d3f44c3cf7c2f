package io.althing.platform.grpc;

import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;
/// Refuses a request without a field whose zero value would be a choice with consequences, such as
/// a rollback. Declare such a field as `optional`, unless it is a message: only then can the server
/// tell that it is missing.

public final class RequiredField {
    private RequiredField() {}

    /// @param name as in the .proto file
    /// @param values continues the sentence "set it to"
    /// @throws RequestException with `INVALID_ARGUMENT` if the field is not set
    public static void check(boolean isSet, String name, String values) {
        if (!isSet) {
            throw new RequestException(
                    ErrorKind.INVALID_ARGUMENT, "althing: the field `" + name + "` is missing: set it to " + values);
        }
    }
}
