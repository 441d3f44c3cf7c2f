package io.althing.cli.tasks;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.client.Althing;
import io.althing.client.tasks.TaskAdmin;

/// A command that works on one pool of workers.
abstract class PoolCommand extends ClusterCommand {
    private final Argument<String> pool =
            option("--pool", "NAME", "the pool of workers (default: your team's pool, or else default)");

    TaskAdmin tasks(Althing althing) {
        return althing.taskAdmin().inPool(pool.get());
    }
}
