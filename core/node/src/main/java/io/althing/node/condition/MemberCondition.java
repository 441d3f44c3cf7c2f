package io.althing.node.condition;

import io.althing.store.memory.MemoryPools;

/// How fit one member is for work. Monitors write the parts, and any thread may read them.
///
/// @param apply whether committed commands can be applied
/// @param disk whether the disks work and have space
/// @param warmth whether this member and its peers have warmed up after their start
/// @param memory the pools from which all work leases its memory
public record MemberCondition(ApplyHealth apply, DiskHealth disk, Warmth warmth, MemoryPools memory) {
    /// Creates the condition of a member that is about to start.
    public MemberCondition() {
        this(new ApplyHealth(), new DiskHealth(), new Warmth(), new MemoryPools());
    }
}
