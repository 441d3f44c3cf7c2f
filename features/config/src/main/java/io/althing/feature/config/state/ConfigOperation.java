package io.althing.feature.config.state;

import io.althing.feature.config.state.model.CanaryRule;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.DataKey;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.NamespaceSettings;
import io.althing.feature.config.state.model.ReportStatus;
import io.althing.platform.encoding.Validated;

/// One change of the configuration.
///
/// Conditions compare revisions: [#ANY] for none, 0 if nothing may exist yet. `checkedSettings` is
/// the revision of the settings with whose JSON Schema the caller has checked the file. It counts
/// only if there is a schema.
public sealed interface ConfigOperation {
    long ANY = -1;

    /// Releases a file for all clients, without a draft. Refused where releases need approval.
    record Publish(NamespaceId namespace, NamespaceFile file, long ifRelease, long checkedSettings)
            implements ConfigOperation {}

    /// Releases the file of an earlier release again.
    record RollBack(NamespaceId namespace, long release, long ifRelease) implements ConfigOperation {}

    /// Leaves the namespace without a file. Its history stays.
    record Remove(NamespaceId namespace, long ifRelease) implements ConfigOperation {}

    /// Replaces the file of the draft, which needs new approvals then.
    ///
    /// @param base the release that the file was made from; 0 for none
    record SaveDraft(NamespaceId namespace, NamespaceFile file, long base, long ifDraft) implements ConfigOperation {}

    record DeleteDraft(NamespaceId namespace, long ifDraft) implements ConfigOperation {}

    /// Approves or rejects a draft. Refused for its authors.
    ///
    /// @param draft its revision
    record ReviewDraft(NamespaceId namespace, long draft, boolean isApproval) implements ConfigOperation {}

    /// Releases a draft for all clients.
    ///
    /// @param draft its revision
    /// @param atMillis when, in milliseconds since 1970; 0 for now
    record ReleaseDraft(NamespaceId namespace, long draft, long atMillis, long checkedSettings)
            implements ConfigOperation {}

    /// Releases a file for some clients, and replaces the canary of this name. Where releases need
    /// approval, this must be the file of an approved draft. The parameters are those of
    /// [io.althing.feature.config.state.model.Canary].
    ///
    /// @param promoteAfterMillis from the time of this operation; 0 for never
    record StartCanary(
            NamespaceId namespace,
            String name,
            NamespaceFile file,
            CanaryRule rule,
            int haltAfterFailures,
            long promoteAfterMillis,
            long checkedSettings)
            implements ConfigOperation, Validated {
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

    /// @param isPromoted whether all clients get it, rather than none
    record EndCanary(NamespaceId namespace, String name, boolean isPromoted) implements ConfigOperation {}

    /// Notes which release a client has. Send it only when something has changed.
    ///
    /// @param message why the release has failed; empty for none
    /// @param lease the report is deleted when it ends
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

    /// Stores a new key for secrets, or one that was encrypted with another master key. Only for
    /// members.
    record PutDataKey(NamespaceId namespace, DataKey key, long ifRevision) implements ConfigOperation {}

    /// Releases drafts and promotes canaries whose time has come. Only for members.
    record RunDue() implements ConfigOperation {}
}
