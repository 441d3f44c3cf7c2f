package io.althing.cli.zookeeper;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ArgumentGroup;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.usage.UseWarning;
import io.althing.client.Althing;
import io.althing.client.admin.Znode;
import io.althing.client.admin.Znodes;
import io.althing.client.kv.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The `zk` commands that change the tree: `create`, `set`, `rm` and `rmr`.
final class ZnodeWriteCommands {
    /// The maximum number of deletions in one transaction.
    private static final int BATCH = 500;

    private ZnodeWriteCommands() {}

    static final class Create extends ClusterCommand {
        private final Argument<String> path = parameter(ZooKeeperCommands.PATH);
        private final Argument<String> data = optionalParameter("DATA", "no data by default", String.class);
        private final Argument<Boolean> isSequential =
                flag("--sequential", "append the next number of the parent to the path");
        private final Argument<Boolean> isContainer =
                flag("--container", "the node is deleted some time after its last child");
        private final Argument<Integer> ttlSeconds = option(
                "--ttl", "SECONDS", "delete the node when it has no children and did not change for this time", 0);

        @Override
        protected void execute(Althing althing) {
            if (ttlSeconds.get() < 0 || ttlSeconds.get() > 0 && isContainer.get()) {
                throw CommandFailure.misused("--ttl must be at least 1, and needs a node without --container");
            }
            Znode.Kind kind = isContainer.get()
                    ? Znode.Kind.CONTAINER
                    : ttlSeconds.get() > 0 ? Znode.Kind.TTL : Znode.Kind.PERSISTENT;
            Optional<Bytes> bytes = Optional.ofNullable(data.orNull()).map(commonOptions::bytes);
            String created = althing.znodes()
                    .create(path.get(), bytes, kind, Duration.ofSeconds(ttlSeconds.get()), isSequential.get())
                    .await();
            commonOptions.print("created " + created, "path", created);
        }
    }

    /// The option `--version`, which makes a change conditional on the version of the node's data.
    static final class VersionOption extends ArgumentGroup {
        private final Argument<Integer> version =
                option("--version", "N", "change it only if its data has this version", Znodes.ANY_VERSION);
    }

    static final class Set extends ClusterCommand {
        private final Argument<String> path = parameter(ZooKeeperCommands.PATH);
        private final Argument<String> data = parameter("DATA");
        private final VersionOption versionOption = include(new VersionOption());

        @Override
        protected void execute(Althing althing) {
            Znode.Stat stat = althing.znodes()
                    .set(path.get(), commonOptions.bytes(data.get()), versionOption.version.get())
                    .await();
            commonOptions.print("written as version " + stat.version(), "version", stat.version());
        }
    }

    static final class Rm extends ClusterCommand {
        private final Argument<String> path = parameter(ZooKeeperCommands.PATH);
        private final VersionOption versionOption = include(new VersionOption());

        @Override
        protected void execute(Althing althing) {
            UseWarning.print(commonOptions, althing, "znode", path.get());
            althing.znodes()
                    .delete(List.of(path.get()), versionOption.version.get())
                    .await();
            commonOptions.print("deleted " + path, "deleted", 1);
        }
    }

    static final class Rmr extends ClusterCommand {
        private final Argument<String> path = parameter(ZooKeeperCommands.PATH);
        private final Confirmation confirmation = confirmation();

        @Override
        protected void execute(Althing althing) {
            if (path.get().equals("/")) {
                throw CommandFailure.misused("the node / cannot be deleted");
            }
            Znode top = althing.znodes().get(path.get()).await();
            List<String> found = new ArrayList<>();
            addChildrenFirst(althing, top, found);
            UseWarning.print(commonOptions, althing, "znode", path.get());
            if (found.size() > 1) {
                UseWarning.print(commonOptions, althing, "znode", Bytes.of(path.get() + "/"), true);
            }
            confirmation.ask("delete " + path + " with " + (found.size() - 1) + " nodes below it");
            for (int i = 0; i < found.size(); i += BATCH) {
                List<String> batch = found.subList(i, Math.min(i + BATCH, found.size()));
                althing.znodes().delete(batch, Znodes.ANY_VERSION).await();
            }
            commonOptions.print("deleted " + found.size() + " nodes", "deleted", found.size());
        }

        private static void addChildrenFirst(Althing althing, Znode node, List<String> found) {
            if (node.stat().childCount() > 0) {
                try (Stream<Znode> children = althing.znodes().children(node.path(), true)) {
                    children.forEach(each -> addChildrenFirst(althing, each, found));
                }
            }
            found.add(node.path());
        }
    }
}
