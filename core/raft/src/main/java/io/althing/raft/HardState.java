package io.althing.raft;

import io.althing.raft.membership.MemberId;
import org.jspecify.annotations.Nullable;

/// The state that a member must keep across a crash: the highest term that it has seen, and its
/// vote in that term (Raft §5.2, figure 2).
public record HardState(long term, @Nullable MemberId vote) {
    public static final HardState INITIAL = new HardState(0, null);
}
