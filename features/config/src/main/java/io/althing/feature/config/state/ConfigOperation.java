package io.althing.feature.config.state;

import io.althing.feature.config.state.model.CanaryRule;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.DataKey;
import io.althing.feature.config.state.model.NamespaceCopy;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.NamespaceSettings;
import io.althing.feature.config.state.model.ReportStatus;
import io.althing.platform.encoding.Validated;
import io.althing.store.data.Limit;
import java.time.Duration;
import java.util.List;

/// One change of the configuration.
///
/// A parameter whose name begins with `if` is a condition: the revision that the release, draft or
/// settings must have now. [#ANY] means no condition, and 0 means that the object must not exist.
///
/// `checkedSettings` is the revision of the settings whose JSON Schema the caller has used to
/// validate the file. It is ignored if the namespace has no schema.
public sealed interface ConfigOperation {
    long ANY = -1;

    /// Releases a file to all clients, without a draft. It is rejected if the namespace requires
    /// approvals.
    record Publish(NamespaceId namespace, NamespaceFile file, long ifRelease, long checkedSettings)
            implements ConfigOperation {}

    /// Releases the file of an earlier release again.
    record RollBack(NamespaceId namespace, long release, long ifRelease) implements ConfigOperation {}

    /// Removes the namespace's current release and its canaries, so that it has no file. Its
    /// history is kept until [DeleteEmpty] deletes it.
    record Remove(NamespaceId namespace, long ifRelease) implements ConfigOperation {}

    /// Creates a draft or replaces its file. Earlier reviews of the draft are discarded.
    ///
    /// @param base the release that the file was made from; 0 if there was none
    record SaveDraft(NamespaceId namespace, NamespaceFile file, long base, long ifDraft) implements ConfigOperation {}

    record DeleteDraft(NamespaceId namespace, long ifDraft) implements ConfigOperation {}

    /// Approves or rejects a draft. The authors of the draft may not review it.
    ///
    /// @param draft the revision of the draft that was reviewed
    record ReviewDraft(NamespaceId namespace, long draft, boolean isApproval) implements ConfigOperation {}

    /// Releases a draft to all clients, now or at a later time.
    ///
    /// @param draft the revision that the draft must have
    /// @param atMillis the time of the release, in milliseconds since 1970; 0 for now
    record ReleaseDraft(NamespaceId namespace, long draft, long atMillis, long checkedSettings)
            implements ConfigOperation {}

    /// Releases a file to some clients as a canary, and replaces any canary with the same name. If
    /// the namespace requires approvals, the file must be that of an approved draft.
    /// [io.althing.feature.config.state.model.Canary] describes the other parameters.
    ///
    /// @param promoteAfterMillis how long after this operation the canary is promoted
    ///     automatically; 0 for never
    record StartCanary(
            NamespaceId namespace,
            String name,
            NamespaceFile file,
            CanaryRule rule,
            int haltAfterFailures,
            long promoteAfterMillis,
            long checkedSettings)
            implements ConfigOperation, Validated {
        /// Starts a canary that only a request halts or promotes.
        public static StartCanary manual(NamespaceId namespace, String name, NamespaceFile file, CanaryRule rule) {
            return new StartCanary(namespace, name, file, rule, 0, 0, 0);
        }

        public StartCanary withFile(NamespaceFile other, long checked) {
            return new StartCanary(namespace, name, other, rule, haltAfterFailures, promoteAfterMillis, checked);
        }

        @Override
        public void validate() {
            if (!NamespaceId.isName(name) || haltAfterFailures < 0 || promoteAfterMillis < 0) {
                throw new IllegalArgumentException(
                        "a canary needs a name of 1 to 256 characters without slashes, and no negative numbers");
            }
        }
    }

    /// Changes which clients get a canary.
    record ChangeCanaryRule(NamespaceId namespace, String name, CanaryRule rule) implements ConfigOperation {}

    /// Ends a canary.
    ///
    /// @param isPromoted true to release the canary to all clients; false to withdraw it
    record EndCanary(NamespaceId namespace, String name, boolean isPromoted) implements ConfigOperation {}

    /// Records which release a client has. Send it only when the release or its status has changed.
    ///
    /// @param message why the release failed at the client; empty if it did not fail
    /// @param lease the lease whose end deletes the report
    record Report(
            NamespaceId namespace, ConfigClient client, long release, ReportStatus status, String message, long lease)
            implements ConfigOperation, Validated {
        private static final int MESSAGE_LENGTH_MAX = 4_096;

        @Override
        public void validate() {
            if (message.length() > MESSAGE_LENGTH_MAX) {
                throw new IllegalArgumentException("the message of a report has " + message.length()
                        + " characters, the limit is " + MESSAGE_LENGTH_MAX);
            }
        }
    }

    record PutSettings(NamespaceId namespace, NamespaceSettings settings, long ifRevision) implements ConfigOperation {}

    /// Stores a new data key for secrets, or an existing key that was re-encrypted with another
    /// master key. Only members may send this.
    record PutDataKey(NamespaceId namespace, DataKey key, long ifRevision) implements ConfigOperation {}

    /// Makes namespaces equal to those in the source of a live migration. It ignores approvals and
    /// schemas, and leaves unchanged what is equal already. Only the role `root` may send this. The
    /// response is a [NamespaceCopy.Deferred] if some of the copies must be sent again.
    ///
    /// @param isFromApollo whether the source has drafts, and has items instead of the text of a
    ///     properties file. Otherwise the drafts here stay as they are
    record CopyNamespaces(List<NamespaceCopy> copies, boolean isFromApollo) implements ConfigOperation {
        public CopyNamespaces {
            copies = List.copyOf(copies);
        }
    }

    /// Releases the drafts and promotes the canaries whose scheduled time has come. Only members
    /// may send this.
    record RunDue() implements ConfigOperation {}

    /// Deletes some namespaces that have had no release, canary or draft for `emptyMillis`, with
    /// their history. Only members may send this.
    record DeleteEmpty(long emptyMillis) implements ConfigOperation {
        @Limit(
                of = "time for which a removed namespace can be rolled back",
                per = Limit.Per.OWNER,
                beyond = "its history is deleted")
        public static final Duration RETENTION = Duration.ofDays(7);
    }
}
