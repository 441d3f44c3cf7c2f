package io.althing.store.auth;

/// Tells a user apart from earlier users of the same name, and its password from earlier passwords.
///
/// @param id never changes, and no later user of this name gets it. It is 0 for a user that was
///     created at feature level 1 or imported from a snapshot file
/// @param generation rises with each new password, and is higher for a later user of this name
public record UserIdentity(long id, long generation) {
    /// Returns the identity that a user has if none is stored for it.
    public static UserIdentity implied(long passwordRevision) {
        return new UserIdentity(0, passwordRevision);
    }
}
