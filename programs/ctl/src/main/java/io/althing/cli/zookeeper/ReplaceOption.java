package io.althing.cli.zookeeper;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.HasArguments;

/// The option `--replace`. Without it, an import refuses to delete the znodes that the cluster
/// already has.
final class ReplaceOption implements HasArguments {
    private boolean isReplacing;

    @Override
    public void declare(Arguments arguments) {
        arguments.flag(
                "--replace", "delete the znodes that the cluster has, and replace them", value -> isReplacing = value);
    }

    /// Prepares the cluster for an import from `source`, which deletes its znodes.
    ///
    /// @throws CommandFailure if the cluster has znodes and `--replace` was not given
    void begin(ClusterTree cluster, ZnodeSource source) {
        if (!isReplacing && !cluster.isEmpty()) {
            throw CommandFailure.failed("the cluster has znodes already; --replace deletes them first");
        }
        cluster.beginImport(source.description());
    }
}
