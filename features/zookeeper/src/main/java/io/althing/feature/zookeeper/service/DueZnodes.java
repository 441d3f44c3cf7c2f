package io.althing.feature.zookeeper.service;

import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.feature.zookeeper.state.ZooKeeperModule;
import io.althing.feature.zookeeper.state.ZooKeeperRequest;
import io.althing.feature.zookeeper.state.ZooKeeperResponse;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.ProtocolContext;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.command.CommandResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/// Deletes ZooKeeper's empty containers and expired TTL nodes while this member leads. Every member
/// runs it, because the leader need not serve ZooKeeper's protocol.
public final class DueZnodes implements AutoCloseable {
    /// ZooKeeper's `znode.container.checkIntervalMs`.
    public static final Duration INTERVAL = Duration.ofMinutes(1);

    /// Nodes in one log entry.
    private static final int COUNT_MAX = 1_000;

    /// A log entry takes no further node once its paths have so many characters.
    private static final int CHARACTERS_MAX = 64 << 10;

    private final ProtocolContext context;
    private final Member member;
    private final ScheduledFuture<?> timer;

    public DueZnodes(ProtocolContext context, Duration interval) {
        this.context = context;
        this.member = context.member();
        this.timer = context.timers()
                .scheduleWithFixedDelay(this::delete, interval.toNanos(), interval.toNanos(), TimeUnit.NANOSECONDS);
    }

    void delete() {
        var status = member.status();
        if (status.leaderId() != status.memberId() || !member.isCaughtUp()) {
            return;
        }
        long now = member.clusterClock().millis();
        var due = new ZnodeTree(member.store().keys(ZooKeeperModule.NUMBER)).dueNodes(now, COUNT_MAX + 1);
        var paths = new ArrayList<String>();
        for (int characters = 0;
                paths.size() < Math.min(due.size(), COUNT_MAX) && characters < CHARACTERS_MAX;
                characters += paths.getLast().length()) {
            paths.add(due.get(paths.size()));
        }
        if (paths.isEmpty()) {
            return;
        }
        boolean isMoreDue = paths.size() < due.size();
        var command = new ZooKeeperRequest.DeleteDue(now, paths).command();
        member.write(command.onBehalfOf(Caller.of(User.ROOT)), outcome -> {
            // With one entry per interval, clients could leave nodes behind faster than they are deleted.
            if (isMoreDue && hasDeleted(outcome)) {
                continueSoon();
            }
        });
    }

    private static boolean hasDeleted(Outcome<CommandResult> outcome) {
        return outcome instanceof Outcome.Answered<CommandResult>(CommandResult.ModuleResult result)
                && result.response() instanceof ZooKeeperResponse.Done done
                && !done.results().isEmpty();
    }

    private void continueSoon() {
        try {
            context.timers().execute(this::delete);
        } catch (RejectedExecutionException _) {
            // The member stops.
        }
    }

    @Override
    public void close() {
        timer.cancel(false);
    }
}
