package io.althing.store;

import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.MemoryDirectory;
import java.util.List;

/// A store in memory with short methods for tests.
final class StoreFixture {
    final MemoryDirectory home = new MemoryDirectory();
    Store store = Store.open(home.open());
    private long index;

    CommandResult apply(Command command) {
        var commandResults = store.apply(1, ++index, List.of(command));
        store.publish();
        return commandResults.getFirst();
    }

    CommandResult put(String key, String value) {
        return apply(putOf(key, value));
    }

    CommandResult put(String key, String value, long lease) {
        return apply(new Command.Put(Bytes.utf8(key), Bytes.utf8(value), lease, false, false, false));
    }

    CommandResult delete(String key) {
        return apply(new Command.DeleteRange(single(key), false));
    }

    CommandResult.Range range(KeyRange range) {
        return (CommandResult.Range) store.range(RangeQuery.of(range));
    }

    CommandResult at(String key, long revision) {
        return store.range(atRevision(single(key), revision));
    }

    void sweep() {
        while (store.maintenance().compactStep()) {
            // To the end.
        }
    }

    static Command.Put putOf(String key, String value) {
        return new Command.Put(Bytes.utf8(key), Bytes.utf8(value), 0, false, false, false);
    }

    static Command.Put keepLease(String key, String value) {
        return new Command.Put(Bytes.utf8(key), Bytes.utf8(value), 0, false, false, true);
    }

    static Command.DeleteRange deleteOf(String key) {
        return new Command.DeleteRange(single(key), false);
    }

    static Command.Transaction always(KeyOperation... keyOperations) {
        return new Command.Transaction(List.of(), List.of(keyOperations), List.of());
    }

    static KeyRange single(String key) {
        return KeyRange.single(Bytes.utf8(key));
    }

    static KeyRange all() {
        return new KeyRange(Bytes.wrap(new byte[1]), null);
    }

    static RangeQuery atRevision(KeyRange range, long revision) {
        return new RangeQuery(
                range, 0, revision, RangeQuery.Order.NONE, RangeQuery.Target.KEY, false, false, 0, 0, 0, 0);
    }
}
