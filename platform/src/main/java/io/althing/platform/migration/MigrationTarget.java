package io.althing.platform.migration;

import com.google.protobuf.ByteString;
import io.althing.api.v1.MigrationItem;
import io.althing.api.v1.WriteMigrationItemsRequest;
import io.althing.store.StoreView;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads and writes the items of one kind of source, such as ZooKeeper's nodes, in the feature that
/// stores them. A feature lists its targets in `Feature.migrationTargets`. Stateless.
public interface MigrationTarget {
    /// Returns the name of the kind of source, such as `etcd`.
    String kind();

    /// Returns the number of the keyspace that has the items.
    int keyspace();

    /// Returns the names that are read-only while the source is followed, in the form in which the
    /// feature's permissions name them.
    ///
    /// @throws IllegalArgumentException if this prefix cannot be copied
    List<KeyRange> names(StoreView store, String prefix);

    /// Returns a range that has one row for each item, in an order in which the items can be
    /// created. It may have other rows too.
    KeyRange rows(String prefix);

    /// Returns a range in which a row changes whenever an item changes.
    default KeyRange changingRows(String prefix) {
        return rows(prefix);
    }

    /// Returns the name of the item that a row belongs to; null if it belongs to none of the
    /// prefix.
    @Nullable
    ByteString nameOf(Bytes row, String prefix);

    /// Reads an item, which may be absent.
    MigrationItem read(StoreView store, MigrationScope scope, ByteString name);

    /// Returns the command that performs a write. It runs in a batch, after the fence is checked.
    Command write(MigrationScope scope, WriteMigrationItemsRequest request);

    /// Returns the items that the command of [#write] has left for later.
    ///
    /// @throws io.althing.platform.error.RequestException if the result is a refusal
    default List<ByteString> deferred(CommandResult result) {
        return List.of();
    }

    /// Returns how many stand-ins there are.
    int standIns(StoreView store, long lease);

    /// Returns what is added to a revision to get the number that clients see; null if they see the
    /// revision itself. The migration then raises the revision above the source's numbers.
    /// Otherwise the command of [#write] must raise the offset.
    default @Nullable Long numberOffset(StoreView store) {
        return null;
    }
}
