package io.althing.node.metrics;

/// What a member currently knows about its disk.
public final class DiskHealth {
    public volatile DiskState state = DiskState.OK;

    /// Whether the reserve of free space is almost used up, while a majority of other voters has
    /// space and has caught up.
    public volatile boolean isOutOfSpace;
}
