package io.althing.platform.grpc;

import io.althing.platform.error.ErrorKind;
/// Refuses a request that lacks a required field. Use it where protobuf's default value would
/// silently mean a consequential choice, such as `false` for a rollback. Declare such a field as
/// `optional`, unless it is a message, so that the server can tell that it is missing.

public final class RequiredField {
    private RequiredField() {}

    /// Throws unless the field is set.
    ///
    /// @param name the field's name in the .proto file
    /// @param values the possible values, worded to complete the message "set it to ..."
    /// @throws io.althing.platform.error.RequestException with `INVALID_ARGUMENT` if the field is
    ///     not set
    public static void check(boolean isSet, String name, String values) {
        if (!isSet) {
            throw ErrorKind.INVALID_ARGUMENT.because(
                    "althing: the field `" + name + "` is missing: set it to " + values);
        }
    }
}
