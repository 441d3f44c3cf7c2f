package io.althing.node.request;

import io.althing.store.command.Command;
import java.util.List;

/// Detects whether more than one user has recently written to the cluster, through any member. It
/// does so by looking at the applied commands.
final class RecentUsers {
    private static final long REMEMBERED_NANOS = 10_000_000_000L;

    /// Used on the apply thread only.
    private String lastUser = "";

    private volatile long changedNanos;

    RecentUsers(long nowNanos) {
        changedNanos = nowNanos - REMEMBERED_NANOS;
    }

    /// Notes the users of applied commands. Called on the apply thread.
    void applied(List<Command> commands, long nowNanos) {
        for (Command command : commands) {
            if (command instanceof Command.Authenticated known
                    && !known.user().isEmpty()
                    && !known.user().equals(lastUser)) {
                if (!lastUser.isEmpty()) {
                    changedNanos = nowNanos;
                }
                lastUser = known.user();
            }
        }
    }

    boolean areSeveral(long nowNanos) {
        return nowNanos - changedNanos < REMEMBERED_NANOS;
    }
}
