package io.althing.feature.kubernetes.state;

import java.util.List;

/// The metadata of an object that the state machine indexes for the controllers. The member that
/// computes a write extracts it, so the state machine does not parse JSON.
///
/// @param isDeleting whether the object has a `deletionTimestamp`
/// @param owners the owners that the object refers to, each of them once
/// @param tags the texts under which [ObjectTables#TAGS] lists the object, each of them once

public record ObjectLinks(String uid, boolean isDeleting, List<Owner> owners, List<String> tags) {

    private static final int UID_LENGTH_MAX = 64;

    /// @param isBlocked whether a foreground deletion of the owner waits for this object
    public record Owner(String uid, boolean isBlocked) {}

    /// Shortens the `uid` in a reference, which a client may have filled with any text, so that it
    /// fits into a key. A real `uid` has 36 characters, and is not changed.
    public static String shorten(String uid) {
        return uid.codePointCount(0, uid.length()) <= UID_LENGTH_MAX
                ? uid
                : uid.substring(0, uid.offsetByCodePoints(0, UID_LENGTH_MAX));
    }
}
