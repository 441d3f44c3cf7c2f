package io.althing.node.snapshot;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// Creates the SHA-256 digest with which a whole snapshot transfer is verified.
final class SnapshotDigest {
    private SnapshotDigest() {}

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
