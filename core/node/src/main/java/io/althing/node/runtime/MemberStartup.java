package io.althing.node.runtime;

import io.althing.journal.Journal;
import io.althing.journal.JournalRecovery;
import io.althing.journal.disk.LocalDisk;
import io.althing.node.MemberOptions;
import io.althing.node.MemberStartException;
import io.althing.node.environment.Environment;
import io.althing.node.recovery.DataDirectory;
import io.althing.node.recovery.StartupRecovery;
import io.althing.node.recovery.StoredIdentity;
import io.althing.store.Store;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Starts a member: opens its directory, store and journal, and closes them again if the start
/// fails.
public final class MemberStartup {
    private static final System.Logger LOG = System.getLogger(MemberStartup.class.getName());

    private MemberStartup() {}

    /// Returns the identity stored in a data directory; empty if there is none.
    ///
    /// @throws MemberStartException if it cannot be read
    public static Optional<StoredIdentity> storedIdentity(Path directory) throws MemberStartException {
        return DataDirectory.storedIdentity(new LocalDisk(), directory);
    }

    /// Starts a member: recovers its state, connects to its peers, and serves requests as soon as
    /// there is a leader.
    ///
    /// @throws MemberStartException if the directory belongs to another member or is damaged
    public static RunningMember start(MemberOptions options, Environment environment) throws MemberStartException {
        DataDirectory directory = DataDirectory.open(environment.disk(), options, environment.random());
        List<AutoCloseable> opened = new ArrayList<>(List.of(directory.lock()));
        try {
            JournalRecovery checked = StartupRecovery.check(
                    environment.disk(), environment.engines(), environment.modules(), directory, options);
            if (checked != null) {
                opened.addFirst(checked);
            } else if (!directory.isNew()) {
                // Either the first start has crashed, or all files with data were deleted.
                directory = directory.withNewDirectoryId(environment.disk(), environment.random());
            }
            Store store = StartupRecovery.openStore(environment, directory, options);
            opened.addFirst(store);
            directory.bootstrap().initializeStore(store);
            Journal journal = StartupRecovery.openJournal(environment.disk(), directory, options, store, checked);
            opened.addFirst(journal);
            journal.prepareSegments(environment.background());
            journal.findings().forEach(finding -> LOG.log(System.Logger.Level.WARNING, finding));
            RunningMember member = new RunningMember(options, environment, directory, store, journal);
            member.begin();
            opened.clear();
            return member;
        } finally {
            opened.forEach(DataDirectory::release);
        }
    }
}
