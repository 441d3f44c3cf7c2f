package io.althing.server.initial;

import com.google.protobuf.ByteString;
import io.althing.api.v1.WriteMigrationItemsRequest;
import io.althing.cli.migrate.initial.InitialItem;
import io.althing.cli.migrate.initial.TopicList;
import io.althing.cli.migrate.load.InitialContent;
import io.althing.client.messaging.TopicSettings;
import io.althing.node.StorageQuota;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.feature.Features;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.platform.migration.InitialDataWriter;
import io.althing.platform.migration.MigrationScope;
import io.althing.platform.migration.MigrationTarget;
import io.althing.store.Store;
import io.althing.store.StoreView;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Digests;
import io.althing.store.data.KeyspaceUsage;
import io.althing.store.engine.MemoryDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// The commands that load the initial data. Each has been applied to a store in memory, so the
/// cluster will not refuse one after it has accepted others.
///
/// @param digest identifies the data, and does not depend on the paths of its files
record InitialPlan(InitialContent data, String digest, List<Command> steps) {
    private static final MigrationScope EVERYTHING = new MigrationScope("", 0);
    private static final int STEP_ITEMS_MAX = 100;
    private static final int STEP_BYTES_MAX = 256 << 10;

    /// The bytes of a step besides its items.
    private static final int STEP_OVERHEAD_BYTES = 512;

    /// A namespace needs one more step for each of its canaries, of which it has at most 20.
    private static final int ROUNDS_MAX = 25;

    /// Plans the load, and tries it in memory.
    ///
    /// @throws IOException if the cluster would refuse an item; the message says which file has it
    static InitialPlan of(InitialContent data, int requestBytesMax, StorageQuota quota) throws IOException {
        try (Store store = Store.open(new MemoryDirectory().open(), Features.stateMachines())) {
            var rehearsal = new Rehearsal(store);
            int bytesMax = requestBytesMax - STEP_OVERHEAD_BYTES;
            for (List<InitialItem> items : split(data.items(), bytesMax)) {
                rehearsal.write(items);
            }
            for (TopicList.Topic topic : data.topics()) {
                rehearsal.create(topic);
            }
            requireSpace(store, quota);
            return new InitialPlan(data, digest(data), List.copyOf(rehearsal.steps));
        }
    }

    /// Returns the writer of a feature.
    static <W extends InitialDataWriter> W writer(Class<W> type) {
        return Features.installed().stream()
                .flatMap(feature -> feature.initialDataWriters().stream())
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow();
    }

    private static MigrationTarget target(InitialItem item) {
        return Features.installed().stream()
                .flatMap(feature -> feature.migrationTargets().stream())
                .filter(target -> target.kind().equals(item.kind()))
                .findFirst()
                .orElseThrow();
    }

    /// The target for Apollo copies one environment, which its prefix must name.
    private static MigrationScope scope(InitialItem item) {
        if (!item.item().hasConfig()) {
            return EVERYTHING;
        }
        String[] names = item.item().getName().toStringUtf8().split("/", -1);
        return new MigrationScope(names[0] + "/" + names[2], 0);
    }

    /// Divides the items into those of the steps.
    private static List<List<InitialItem>> split(List<InitialItem> items, int bytesMax) throws IOException {
        List<List<InitialItem>> parts = new ArrayList<>();
        long partBytes = 0;
        for (InitialItem item : items) {
            int bytes = item.item().getSerializedSize();
            if (bytes > bytesMax) {
                throw new IOException(item.place() + ": " + name(item) + " has " + bytes
                        + " bytes: divide it, or raise --max-request-bytes");
            }
            if (parts.isEmpty()
                    || parts.getLast().size() == STEP_ITEMS_MAX
                    || partBytes + bytes > Math.min(bytesMax, STEP_BYTES_MAX)
                    || !parts.getLast().getFirst().kind().equals(item.kind())
                    || !scope(parts.getLast().getFirst()).equals(scope(item))) {
                parts.add(new ArrayList<>());
                partBytes = 0;
            }
            parts.getLast().add(item);
            partBytes += bytes;
        }
        return parts;
    }

    private static String name(InitialItem item) {
        return item.item().getName().toStringUtf8().replaceAll("\\p{Cntrl}", "?");
    }

    private static void requireSpace(Store store, StorageQuota quota) throws IOException {
        store.publish();
        for (KeyspaceUsage usage : store.usage().all()) {
            long bytesMax = quota.bytesMax(usage, store.usage());
            // The real rows are a little larger, because they have a user and a date.
            long bytes = usage.totalBytes() + usage.totalBytes() / 4;
            if (bytesMax > 0 && bytes > bytesMax) {
                throw new IOException("the files need " + bytes + " bytes of the feature " + usage.name()
                        + ", whose quota is " + bytesMax + ": raise --quota-backend-bytes or --feature-quota-bytes");
            }
        }
    }

    private static String digest(InitialContent data) {
        MessageDigest digest = Digests.of("SHA-256");
        data.items().forEach(each -> digest.update(each.item().toByteArray()));
        data.topics().stream()
                .map(TopicList.Topic::settings)
                .map(topic -> topic.name() + " " + topic.type() + " " + topic.queues() + "\n")
                .forEach(line -> digest.update(line.getBytes(StandardCharsets.UTF_8)));
        return HexFormat.of().formatHex(digest.digest());
    }

    /// Returns whether a store already has something under one of the names of the data.
    boolean collidesWith(StoreView store) {
        var topics = writer(InitialDataWriter.Topics.class);
        return data.topics().stream()
                        .anyMatch(topic -> topics.exists(store, topic.settings().name()))
                || data.items().stream()
                        .anyMatch(each -> !target(each)
                                .read(store, scope(each), each.item().getName())
                                .getAbsent());
    }

    /// Returns the result of a command, or of the last command of a batch.
    ///
    /// @throws RequestException if it is a refusal
    static CommandResult accepted(CommandResult result) {
        CommandResult last = result instanceof CommandResult.Batch batch
                ? batch.commandResults().getLast()
                : result;
        if (last instanceof CommandResult.Failed failed) {
            throw RequestErrors.of(failed.failure());
        }
        if (last instanceof CommandResult.ModuleResult module) {
            ModuleRequests.accepted(module.response());
        }
        return last;
    }

    /// Applies commands to a store in memory, and collects them.
    private static final class Rehearsal {
        private final Store store;
        private final List<Command> steps = new ArrayList<>();
        private long index;

        Rehearsal(Store store) {
            this.store = store;
            store.apply(1, ++index, List.of(new Command.RaiseFeatureLevel(FeatureLevel.NEWEST)));
        }

        private CommandResult apply(Command command) {
            CommandResult result =
                    accepted(store.apply(1, ++index, List.of(command)).getFirst());
            store.publish();
            steps.add(command);
            return result;
        }

        void write(List<InitialItem> items) throws IOException {
            List<InitialItem> left = items;
            for (int round = 0; round < ROUNDS_MAX && !left.isEmpty(); round++) {
                left = writeOnce(left);
            }
            if (!left.isEmpty()) {
                throw new IOException(left.getFirst().place() + ": " + name(left.getFirst())
                        + " is public, but another application has made this name public too: rename one of them");
            }
        }

        /// Returns the items that need another step.
        private List<InitialItem> writeOnce(List<InitialItem> items) throws IOException {
            InitialItem first = items.getFirst();
            MigrationTarget target = target(first);
            var request = WriteMigrationItemsRequest.newBuilder();
            items.forEach(each -> request.addItems(each.item()));
            try {
                List<ByteString> deferred = target.deferred(apply(target.write(scope(first), request.build())));
                return items.stream()
                        .filter(each -> deferred.contains(each.item().getName()))
                        .toList();
            } catch (RequestException | IllegalArgumentException e) {
                if (items.size() == 1) {
                    throw new IOException(first.place() + ": " + name(first) + " is refused: " + e.getMessage(), e);
                }
                // Single steps show which item is at fault, or succeed if the items were only too many.
                for (InitialItem item : items) {
                    write(List.of(item));
                }
                return List.of();
            }
        }

        void create(TopicList.Topic topic) throws IOException {
            TopicSettings settings = topic.settings();
            try {
                apply(writer(InitialDataWriter.Topics.class)
                        .create(settings.name(), settings.type().name(), settings.queues()));
            } catch (RequestException | IllegalArgumentException e) {
                throw new IOException(topic.place() + ": " + e.getMessage(), e);
            }
        }
    }
}
