package io.althing.chaos.lock;

/// Identifies one grant of a resource to a session. Shared grants may have the same fencing token.
public record LockHold(ContendedResource what, long session, long token) {}
