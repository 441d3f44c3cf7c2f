package io.althing.feature.zookeeper.service;

import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.feature.zookeeper.state.ZooKeeperModule;
import io.althing.feature.zookeeper.state.ZooKeeperRequest;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/// Deletes ZooKeeper's empty containers and expired TTL nodes. Like ZooKeeper, it looks for them
/// periodically. If it deleted an empty container at once, client recipes such as locks would have
/// to create the container again and again.
public record DueZnodes(ControllerContext context) implements Controller {
    /// @param interval the time between two searches for nodes to delete, like ZooKeeper's
    ///     `znode.container.checkIntervalMs`
    public record Settings(Duration interval) {}

    @Override
    public CompletionStage<Long> reconcile(long nowMillis) {
        long dueMillis = context.read(ZooKeeperModule.MACHINE, keys -> new ZnodeTree(keys).nextDueMillis());
        boolean isIdle = context.waitFor(dueMillis, nowMillis) >= 0;
        // After a deletion, run again at once. One log entry deletes a limited number of nodes, so with one entry
        // per interval, expired nodes could pile up.
        return isIdle
                ? context.pause(context.provided(Settings.class).interval().toMillis())
                : context.write(ZooKeeperModule.MACHINE, new ZooKeeperRequest.DeleteDue())
                        .thenApply(_ -> 0L);
    }
}
