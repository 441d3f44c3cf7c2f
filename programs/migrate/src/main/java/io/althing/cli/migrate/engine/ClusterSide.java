package io.althing.cli.migrate.engine;

import com.google.protobuf.ByteString;
import io.althing.api.v1.Migration;
import io.althing.api.v1.MigrationChangesRequest;
import io.althing.api.v1.MigrationChangesResponse;
import io.althing.api.v1.MigrationItem;
import io.althing.api.v1.ReadMigrationItemsRequest;
import io.althing.api.v1.ReadMigrationItemsResponse;
import io.althing.api.v1.WriteMigrationItemsRequest;
import io.althing.api.v1.WriteMigrationItemsResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The cluster as a side of a migration. Its failures are the SDK's exceptions.
public final class ClusterSide implements MigrationSide {
    private static final int ITEMS_MAX = 1_000;
    private static final int BYTES_MAX = 256 << 10;

    private final ClusterCalls calls;
    private final Supplier<Migration> migration;
    private long number;

    /// Creates the side of a migration.
    ///
    /// @param migration returns the record with the current fence
    public ClusterSide(ClusterCalls calls, Supplier<Migration> migration) {
        this.calls = calls;
        this.migration = migration;
    }

    /// Returns the name of an item that the cluster has below a prefix, if there is one.
    /// ZooKeeper's root does not count, because every tree has it.
    public static Optional<ByteString> firstItem(ClusterCalls calls, String kind, String prefix) {
        var request = ReadMigrationItemsRequest.newBuilder().setKind(kind).setPrefix(prefix);
        do {
            var page = calls.read(request.build());
            for (MigrationItem item : page.getItemsList()) {
                if (!item.getZnode().getPath().equals("/")) {
                    return Optional.of(item.getName());
                }
            }
            request.setPage(page.getNextPage());
        } while (!request.getPage().isEmpty());
        return Optional.empty();
    }

    private ReadMigrationItemsResponse read(ReadMigrationItemsRequest.Builder request) {
        var response = calls.read(request.setName(migration.get().getName()).build());
        number = response.getNumber();
        return response;
    }

    @Override
    public Scan scan() {
        return new Scan() {
            private @Nullable ByteString page = ByteString.EMPTY;

            @Override
            public List<MigrationItem> next() {
                while (page != null) {
                    var response = read(ReadMigrationItemsRequest.newBuilder().setPage(page));
                    page = response.getNextPage().isEmpty() ? null : response.getNextPage();
                    if (response.getItemsCount() > 0) {
                        return response.getItemsList();
                    }
                }
                return List.of();
            }
        };
    }

    @Override
    public List<MigrationItem> read(List<ByteString> names) {
        List<MigrationItem> items = new ArrayList<>();
        while (items.size() < names.size()) {
            var request = ReadMigrationItemsRequest.newBuilder();
            long bytes = 0;
            for (int i = items.size();
                    i < names.size() && request.getNamesCount() < ITEMS_MAX && bytes < BYTES_MAX;
                    i++) {
                request.addNames(names.get(i));
                bytes += names.get(i).size();
            }
            items.addAll(read(request).getItemsList());
        }
        return items;
    }

    private WriteMigrationItemsResponse send(WriteMigrationItemsRequest.Builder request) {
        return calls.write(request.setName(migration.get().getName())
                .setFence(migration.get().getFence())
                .build());
    }

    /// Writes and deletes items with numbers above the source's, and returns the names that must be
    /// written again later.
    public List<ByteString> write(List<MigrationItem> items, long sourceNumber) {
        List<ByteString> deferred = new ArrayList<>();
        for (List<MigrationItem> part : Items.split(items, ITEMS_MAX, BYTES_MAX)) {
            deferred.addAll(send(WriteMigrationItemsRequest.newBuilder()
                            .addAllItems(part)
                            .setSourceNumber(sourceNumber))
                    .getDeferredList());
        }
        return deferred;
    }

    /// Gives later writes numbers above the source's, and returns the revision.
    long raiseAbove(long sourceNumber) {
        return send(WriteMigrationItemsRequest.newBuilder().setSourceNumber(sourceNumber))
                .getRevision();
    }

    /// Skips revisions above the source's number, and returns the last of them.
    long reserve(long sourceNumber, int count) {
        return send(WriteMigrationItemsRequest.newBuilder()
                        .setSourceNumber(sourceNumber)
                        .setReserve(count))
                .getRevision();
    }

    void compact(long revision) {
        send(WriteMigrationItemsRequest.newBuilder().setCompactRevision(revision));
    }

    @Override
    public void release(List<MigrationItem> items) {
        Items.split(items, ITEMS_MAX, BYTES_MAX)
                .forEach(part -> send(WriteMigrationItemsRequest.newBuilder()
                        .addAllItems(part)
                        .setRelease(true)));
    }

    @Override
    public long number() {
        return number;
    }

    long revision() {
        return changesAfter(0).getRevision();
    }

    private MigrationChangesResponse changesAfter(long revision) {
        var response = calls.changes(MigrationChangesRequest.newBuilder()
                .setName(migration.get().getName())
                .setAfterRevision(revision)
                .build());
        number = response.getNumber();
        return response;
    }

    @Override
    public NameFeed changes(long from) {
        long first = from > 0 ? from : revision();
        return new NameFeed() {
            private long position = first;

            @Override
            public boolean isResumed() {
                return from > 0;
            }

            @Override
            public Set<ByteString> take(boolean isComplete) throws Lost {
                Set<ByteString> names = new HashSet<>();
                long reached = position;
                MigrationChangesResponse response;
                do {
                    response = changesAfter(reached);
                    if (response.getCompacted() || names.size() > NAMES_MAX) {
                        throw new Lost("the cluster has changed too much, or has compacted its history");
                    }
                    names.addAll(response.getNamesList());
                    reached = response.getRevision();
                } while (response.getMore());
                position = reached;
                return names;
            }

            @Override
            public long position() {
                return position;
            }
        };
    }
}
