package io.althing.node.recovery;

import io.althing.journal.Journal;
import io.althing.journal.JournalException;
import io.althing.journal.disk.Disk;
import io.althing.node.MemberOptions;
import io.althing.node.MemberStartException;
import io.althing.raft.log.LogPosition;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.raft.membership.Configuration;
import io.althing.store.StoreLoader;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.cluster.MemberRecord;
import io.althing.store.engine.Engine;
import io.althing.store.engine.EngineDirectory;
import java.io.IOException;
import java.util.List;
import java.util.random.RandomGenerator;

/// Creates the data directory of an initial member whose cluster starts with existing data. Its
/// journal starts after the log position of that data.
public final class SnapshotRestore {
    private SnapshotRestore() {}

    /// The data to start with. It must be the same for every member of the cluster.
    public interface Content {
        /// Writes the data into an empty engine.
        ///
        /// @param configuration the encoded Raft configuration of the new cluster, to be stored
        ///     with the data
        /// @param initialMembers the members of the new cluster, to be stored with the data
        /// @return the log position of the data
        AppliedPosition fill(Engine engine, byte[] configuration, List<MemberRecord> initialMembers) throws IOException;
    }

    /// Fills an empty data directory, which is durable when this returns. After a failure, the
    /// directory's content is unusable.
    ///
    /// @param options the options of the new member, including its data directory
    public static AppliedPosition restore(
            MemberOptions options, Disk disk, EngineDirectory engines, RandomGenerator random, Content content)
            throws MemberStartException, IOException {
        DataDirectory directory = DataDirectory.open(disk, options, random);
        try {
            Configuration configuration = options.bootstrap().configuration();
            AppliedPosition applied;
            try (Engine engine = engines.open()) {
                applied = content.fill(
                        engine, configuration.encode(), options.bootstrap().initialMemberRecords());
                checkFeatureLevel(StoreLoader.featureLevel(engine), options);
            }
            DataDirectory.write(
                    disk,
                    directory.root(),
                    directory.journal(),
                    directory.identity(),
                    directory.bootstrap().restoredTo(applied.stateHash()));
            LogPosition position = new LogPosition(applied.term(), applied.index());
            Journal.create(
                            disk,
                            directory.journal(),
                            directory.identity(),
                            options.storage().journal(),
                            new SnapshotMetadata(position, configuration))
                    .close();
            return applied;
        } catch (JournalException e) {
            throw new MemberStartException(String.valueOf(e.getMessage()), e);
        } finally {
            DataDirectory.release(directory.lock());
        }
    }

    private static void checkFeatureLevel(int level, MemberOptions options) throws MemberStartException {
        if (level > options.featureLevelMax()) {
            throw new MemberStartException("the data has feature level " + level + ", but this program supports only "
                    + options.featureLevelMax() + ": restore it with the version of Althing that wrote it");
        }
    }
}
