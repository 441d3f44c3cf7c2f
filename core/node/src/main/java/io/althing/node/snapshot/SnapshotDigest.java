package io.althing.node.snapshot;

/// Creates the SHA-256 digest with which a whole snapshot transfer is verified.
final class SnapshotDigest {
    private SnapshotDigest() {}
}
