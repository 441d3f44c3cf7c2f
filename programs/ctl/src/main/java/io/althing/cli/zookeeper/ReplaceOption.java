package io.althing.cli.zookeeper;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.HasArguments;

/// Protects a tree that is in use.
final class ReplaceOption implements HasArguments {
    private boolean isReplacing;

    @Override
    public void declare(Arguments arguments) {
        arguments.flag(
                "--replace", "delete the znodes that the cluster has, and replace them", value -> isReplacing = value);
    }

    /// Prepares the cluster for nodes from `source`.
    ///
    /// @throws CommandFailure if it has nodes and they must not be replaced
    void begin(ClusterTree cluster, ZnodeSource source) {
        if (!isReplacing && !cluster.isEmpty()) {
            throw CommandFailure.failed("the cluster has znodes already; --replace deletes them first");
        }
        cluster.beginImport(source.description());
    }
}
