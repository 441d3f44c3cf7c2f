package io.althing.feature.keys.state.migration;

import io.althing.platform.encoding.Since;
import io.althing.platform.encoding.Validated;
import io.althing.store.data.Bytes;
import java.time.Duration;
import java.util.List;

/// A request to [MigrationModule]. The response is the migration after the request.
public sealed interface MigrationOperation {
    int TEXT_LENGTH_MAX = 4_096;
    int PROGRESS_BYTES_MAX = 512 << 10;

    String name();

    private static void require(boolean holds, String message) {
        if (!holds) {
            throw new IllegalArgumentException(message);
        }
    }

    record BeginMigration(String name, MigrationRecord.Subject subject, String source)
            implements MigrationOperation, Validated {
        @Override
        public void validate() {
            require(
                    name.matches("[A-Za-z0-9-]{1,64}"),
                    "the name of a migration has 1 to 64 letters, digits and hyphens");
            require(
                    source.length() + subject.prefix().length() <= TEXT_LENGTH_MAX,
                    "the source or the prefix is too long");
        }
    }

    record ClaimMigration(String name, String follower, boolean isTakeover, String source)
            implements MigrationOperation, Validated {
        @Override
        public void validate() {
            require(follower.length() + source.length() <= TEXT_LENGTH_MAX, "the follower or the source is too long");
        }
    }

    /// Checks the fence. The other commands of its batch may write read-only names.
    ///
    /// @param sourceRevision the revision is raised above this one
    /// @param isRelease whether the batch only ends stand-ins or confirms names, which is allowed
    ///     after the switch
    record AdmitCopy(String name, long fence, long sourceRevision, boolean isRelease)
            implements MigrationOperation, Validated {
        @Override
        public void validate() {
            // Features shift revisions left by up to 12 bits.
            require(sourceRevision <= 1L << 50, "the revision of a source can be at most 2^50");
        }
    }

    /// The version that the copy of one of etcd's keys gets.
    record KeyVersion(Bytes key, long version) {}

    /// Works like [AdmitCopy] before the switch. The puts of its batch also get these versions.
    @Since(2)
    record AdmitVersionedCopy(String name, long fence, long sourceRevision, List<KeyVersion> versions)
            implements MigrationOperation, Validated {
        AdmitCopy plain() {
            return new AdmitCopy(name, fence, sourceRevision, false);
        }

        @Override
        public void validate() {
            plain().validate();
            require(
                    versions.stream().allMatch(each -> each.version() > 0 && each.version() <= 1L << 50),
                    "the version of a key must be from 1 to 2^50");
        }
    }

    /// Skips `count` revisions above the current revision and above `sourceRevision`. No client's
    /// write gets these numbers, so the source can give them to its copies.
    @Since(2)
    record ReserveRevisions(String name, long fence, long sourceRevision, long count)
            implements MigrationOperation, Validated {
        @Override
        public void validate() {
            require(sourceRevision <= 1L << 50, "the revision of a source can be at most 2^50");
            require(count > 0 && count <= 10_000, "a migration can reserve 1 to 10,000 revisions at a time");
        }
    }

    record ReportMigration(String name, long fence, MigrationPhase phase, Bytes progress, boolean isRefusal)
            implements MigrationOperation, Validated {
        @Override
        public void validate() {
            require(progress.length() <= PROGRESS_BYTES_MAX, "the progress has more than 512 KiB");
        }
    }

    record MoveMigration(String name, MigrationMove move, long timeoutMillis, long idleMillis)
            implements MigrationOperation, Validated {
        @Override
        public void validate() {
            require(
                    timeoutMillis >= 0 && timeoutMillis <= Duration.ofDays(1).toMillis(),
                    "the timeout is at most a day");
            require(idleMillis >= 0, "the idle time cannot be negative");
        }
    }

    record RecordMigrationComparison(String name, Bytes differences) implements MigrationOperation, Validated {
        @Override
        public void validate() {
            require(differences.length() <= PROGRESS_BYTES_MAX, "the differences have more than 512 KiB");
        }
    }

    record FinishMigration(String name, boolean isForced) implements MigrationOperation {}

    /// Counts one step of the load of a new cluster's initial data, if exactly `stepsDone` steps are
    /// done. The other command of its batch is the step. The response is the load after the request.
    ///
    /// @param name the digest of the data
    @Since(3)
    record AdvanceInitialLoad(String name, int stepsDone, int steps) implements MigrationOperation, Validated {
        @Override
        public void validate() {
            require(name.length() <= TEXT_LENGTH_MAX, "the digest is too long");
            require(stepsDone >= 0 && stepsDone < steps, "the load has no such step");
        }
    }
}
