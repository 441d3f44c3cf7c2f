package io.althing.cli.migrate.engine;

import com.google.protobuf.ByteString;
import io.althing.api.v1.MigrationItem;
import java.io.IOException;
import java.util.List;

/// One side of a migration: the source or the cluster. The side to which clients write is *active*,
/// and the other side is *passive*.
///
/// A side reports only the names of changed items. The follower then reads the current items, so
/// it is always safe to copy a name again. All calls come from one thread.
public interface MigrationSide {
    /// A pass over all items. It need not be a snapshot.
    interface Scan extends AutoCloseable {
        /// Returns a bounded number of items, in an order in which they can be created. The list
        /// is empty at the end.
        List<MigrationItem> next() throws IOException;

        @Override
        default void close() {}
    }

    Scan scan() throws IOException;

    /// Returns an item for each name, in the same order. The items reflect all acknowledged writes.
    List<MigrationItem> read(List<ByteString> names) throws IOException;

    /// Ends stand-ins whose holders on the other side are gone. An item that is no longer a
    /// stand-in must stay as it is.
    ///
    /// @param items the other side's items, which are absent or free
    void release(List<MigrationItem> items) throws IOException;

    /// Returns the greatest revision, zxid or index that this object has seen on its side.
    long number();

    /// Opens a feed of changes.
    ///
    /// @param position a [NameFeed#position] to continue from; 0 to begin now
    NameFeed changes(long position) throws IOException;
}
