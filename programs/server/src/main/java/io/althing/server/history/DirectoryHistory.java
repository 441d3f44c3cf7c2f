package io.althing.server.history;

import io.althing.journal.disk.LocalDisk;
import io.althing.node.MemberOptions;
import io.althing.node.MemberStartException;
import io.althing.node.recovery.Quarantine;
import io.althing.node.recovery.QuorumLossRecovery;
import io.althing.platform.feature.Features;
import io.althing.store.Store;
import io.althing.store.engine.RocksDbDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Reads the data in a directory, without changing it: that of a stopped member, a quarantine
/// directory, or a store that a standby has replaced.
public final class DirectoryHistory {
    private DirectoryHistory() {}

    /// Uses a store, which is closed afterwards.
    public interface StoreUse<T> {
        T apply(Store store) throws IOException;
    }

    public static boolean hasStore(Path directory) {
        return Files.isDirectory(directory.resolve("store"))
                || Files.isDirectory(directory.resolve("journal"))
                || isBareStore(directory);
    }

    private static boolean isBareStore(Path directory) {
        return Files.isDirectory(directory.resolve("engine"));
    }

    /// Passes the data to `use`. It includes all entries of the journal, also those that are not
    /// known to be committed, exactly as after `--force-new-cluster`.
    ///
    /// @param work a path for a temporary copy of the store
    /// @param optionsOf parses the flags of `serve`
    /// @throws IOException if a member is running in the directory, or if the data cannot be read
    public static <T> T read(
            Path directory, Path work, Function<List<String>, MemberOptions> optionsOf, StoreUse<T> use)
            throws IOException {
        if (isBareStore(directory)) {
            return readBareStore(directory, work, use);
        }
        var disk = new LocalDisk();
        List<T> result = new ArrayList<>();
        try {
            // A quarantine directory may have no identity. The data does not depend on the member's other options.
            MemberOptions options = optionsOf.apply(
                    List.of("--data-dir=" + directory, "--wal-dir=" + Quarantine.journalOf(disk, directory)));
            new QuorumLossRecovery(options, disk, Features.stateMachines())
                    .recover(work, (store, _) -> result.add(use.apply(store)));
        } catch (MemberStartException e) {
            throw new IOException(e.getMessage(), e);
        }
        return result.getFirst();
    }

    private static <T> T readBareStore(Path directory, Path work, StoreUse<T> use) throws IOException {
        if (Files.exists(directory.toRealPath().resolveSibling("identity"))) {
            throw new IOException(directory + " is the store of a member, and may lack the writes in that member's"
                    + " journal: stop the member and give its data directory, or use `althing ctl snapshot save`");
        }
        var copy = new RocksDbDirectory(work);
        new RocksDbDirectory(directory).copyTo(copy);
        try (Store store = Store.open(copy.open(), Features.stateMachines())) {
            return use.apply(store);
        }
    }
}
