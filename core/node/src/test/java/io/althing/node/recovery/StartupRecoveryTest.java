package io.althing.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.journal.Journal;
import io.althing.journal.JournalOptions;
import io.althing.journal.JournalRecovery;
import io.althing.journal.disk.Disk;
import io.althing.journal.disk.LocalDisk;
import io.althing.node.BootstrapInfo;
import io.althing.node.MemberOptions;
import io.althing.node.StorageQuota;
import io.althing.raft.membership.MemberId;
import io.althing.store.Store;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.engine.RocksDbDirectory;
import io.althing.store.index.StoreOptions;
import io.althing.store.module.StateMachineModules;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartupRecoveryTest {
    private static final int ENTRIES = 500;

    private final Disk disk = new LocalDisk();

    @TempDir
    Path root;

    /// A start writes pages of the index if the changes since the last checkpoint exceed its cache.
    /// That happens after a crash in a large command, or if the heap was made smaller.
    @Test
    void theCheckAcceptsAStoreThatCannotBeLoadedWithoutWriting() throws Exception {
        MemberOptions options = withTinyCache();
        DataDirectory directory = DataDirectory.open(disk, options, new SplittableRandom(1));
        var engines = new RocksDbDirectory(directory.store());
        try (var _ = directory.lock()) {
            try (Store store = Store.open(engines.open())) {
                for (int index = 1; index <= ENTRIES; index++) {
                    Bytes key = Bytes.utf8("key" + index);
                    store.apply(1, index, List.of(new Command.Put(key, key, 0, false, false, false)));
                }
                store.publish();
                store.flush();
            }
            assertThatThrownBy(() -> StartupRecovery.check(disk, engines, StateMachineModules.NONE, directory, options))
                    .hasMessageEndingWith("is gone, but the log had reached entry " + ENTRIES);

            var start = directory.bootstrap().start();
            Journal.create(
                            disk,
                            directory.journal(),
                            directory.identity(),
                            options.storage().journal(),
                            start)
                    .close();
            try (JournalRecovery checked =
                    StartupRecovery.check(disk, engines, StateMachineModules.NONE, directory, options)) {
                assertThat(checked).isNotNull();
            }
        }
    }

    private MemberOptions withTinyCache() {
        return new MemberOptions(
                1,
                new MemberId(2),
                "member",
                BootstrapInfo.forExistingCluster(List.of()),
                List.of(),
                new MemberOptions.Storage(
                        root, root.resolve("journal"), JournalOptions.DEFAULT, StoreOptions.TINY, StorageQuota.NONE),
                new MemberOptions.Consensus(
                        Duration.ofMillis(100), Duration.ofSeconds(1), null, MemberOptions.WarmUp.OFF),
                new MemberOptions.Snapshots(100, 100, 0),
                new MemberOptions.StateCheck(Duration.ZERO, false),
                1 << 20,
                FeatureLevel.NEWEST,
                List.of());
    }
}
