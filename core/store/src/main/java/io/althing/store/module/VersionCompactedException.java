package io.althing.store.module;

/// Thrown if a read of a published state needs a version or a page of the index that has been
/// deleted meanwhile. Repeat the read on a newer state.
public class VersionCompactedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public VersionCompactedException() {
        super("the version was compacted while it was read", null, false, false);
    }
}
