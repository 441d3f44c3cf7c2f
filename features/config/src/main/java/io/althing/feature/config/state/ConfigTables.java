package io.althing.feature.config.state;

import io.althing.feature.config.state.model.ClientReport;
import io.althing.feature.config.state.model.CurrentReleases;
import io.althing.feature.config.state.model.DataKey;
import io.althing.feature.config.state.model.Draft;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.NamespaceSettings;
import io.althing.feature.config.state.model.Release;
import io.althing.feature.config.state.model.ScheduledRelease;
import io.althing.platform.state.Empty;
import io.althing.platform.state.Receipts;
import io.althing.platform.state.Retention;
import io.althing.platform.state.Table;
import io.althing.platform.state.Timer;
import io.althing.store.cluster.FeatureLevel;
import java.util.List;

/// The tables of the configuration. The settings and data keys of a namespace apply to all its
/// clusters, and are stored under the default cluster.
final class ConfigTables {
    /// @param order the negated revision, so that the newest release comes first
    record ReleaseKey(NamespaceId namespace, long order) {
        static ReleaseKey of(NamespaceId namespace, long revision) {
            return new ReleaseKey(namespace, -revision);
        }
    }

    record PublicName(String organisation, String environment, String name) {
        static PublicName of(NamespaceId id) {
            return new PublicName(id.organisation(), id.environment(), id.name());
        }
    }

    /// A scheduled promotion of a canary, or a scheduled release of a draft.
    ///
    /// @param canary the name of the canary to promote; empty to release the draft
    record Due(long dueMillis, NamespaceId namespace, String canary) implements Timer {}

    /// A cluster other than the default cluster in which a namespace exists.
    ///
    /// @param namespace the namespace in the default cluster
    record ClusterKey(NamespaceId namespace, String cluster) {}

    record EmptySince(long sinceMillis, NamespaceId namespace) {}

    /// What must be remembered of all namespaces that [EmptyNamespaces] has deleted.
    ///
    /// @param revision the latest revision that their clients may have seen
    /// @param keyNumber the highest number of their data keys
    record Deleted(long revision, long keyNumber) {
        static final Deleted NONE = new Deleted(0, 0);
    }

    record ReportKey(NamespaceId namespace, String client) {}

    record ReportAddress(NamespaceId namespace, String ip, String client) {}

    record DataKeyId(NamespaceId namespace, long number) {
        static DataKeyId of(NamespaceId namespace, long number) {
            return new DataKeyId(namespace.inCluster(NamespaceId.DEFAULT), number);
        }
    }

    static final Table<Due, Empty> DUE_CANARIES = Table.ofKeys(1, "due canaries", Due.class);

    static final Table<ClusterKey, Empty> OTHER_CLUSTERS = Table.ofKeys(12, "other clusters", ClusterKey.class);

    /// The current release and the canaries of each namespace. The revision of a row is that of the
    /// latest change that clients can see.
    static final Table<NamespaceId, CurrentReleases> CURRENT = Table.of(
                    2, "current releases", NamespaceId.class, CurrentReleases.class)
            .indexedBy(
                    DUE_CANARIES,
                    (id, current) -> current.canaries().stream()
                            .filter(canary -> canary.promoteAtMillis() != 0 && !canary.isHalted())
                            .map(canary -> new Due(canary.promoteAtMillis(), id, canary.name()))
                            .toList())
            .indexedBy(
                    OTHER_CLUSTERS,
                    (id, _) -> id.cluster().equals(NamespaceId.DEFAULT)
                            ? List.of()
                            : List.of(new ClusterKey(id.inCluster(NamespaceId.DEFAULT), id.cluster())))
            .retention(Retention.automatic(
                    "The namespace has had no file and no draft for 7 days, and has no settings that stay."));

    static final Table<ReleaseKey, Release> RELEASES = Table.of(3, "releases", ReleaseKey.class, Release.class)
            .retention(Retention.automatic(
                            "A release for all clients deletes the oldest releases beyond the setting `releases_kept`,"
                                    + " by default 1,000."
                                    + " A removed namespace keeps its history for 7 days, so that it can be"
                                    + " rolled back.")
                    .harmlessBecause(
                            "No time is promised. A rollback to a deleted release is refused, and the audit log"
                                    + " keeps who made it."));

    static final Table<Due, Empty> DUE_DRAFTS = Table.ofKeys(4, "due drafts", Due.class);

    static final Table<NamespaceId, Draft> DRAFTS = Table.of(5, "drafts", NamespaceId.class, Draft.class)
            .indexedBy(
                    DUE_DRAFTS,
                    (id, draft) -> draft.schedule() instanceof ScheduledRelease schedule
                            ? List.of(new Due(schedule.atMillis(), id, ""))
                            : List.of())
            .retention(Retention.ownedByUsers("A user releases or deletes the draft."));

    static final Table<NamespaceId, NamespaceSettings> SETTINGS = Table.of(
                    6, "settings", NamespaceId.class, NamespaceSettings.class)
            .retention(Retention.ownedByUsers(
                    "A user removes the namespace. Its settings are deleted 7 days later, unless they"
                            + " make it public, or name a parent, approvals or a schema."));

    /// The application that owns each public namespace. When the namespace is no longer public, the
    /// row is kept with an empty string, so that its revision shows the change to clients.
    static final Table<PublicName, String> PUBLIC_OWNERS = Table.of(7, "public owners", PublicName.class, String.class)
            .retention(Retention.ownedByUsers(
                    "A user removes the namespace. Its settings are deleted 7 days later, unless they"
                            + " make it public, or name a parent, approvals or a schema."));

    static final Table<ReportAddress, Empty> REPORT_ADDRESSES =
            Table.ofKeys(8, "report addresses", ReportAddress.class);

    /// The latest report of each client for each namespace. Each row is attached to the lease that
    /// the report names.
    static final Table<ReportKey, ClientReport> REPORTS = Table.of(9, "reports", ReportKey.class, ClientReport.class)
            .indexedBy(
                    REPORT_ADDRESSES,
                    (key, report) -> List.of(
                            new ReportAddress(key.namespace, report.client().ip(), key.client)))
            .retention(Retention.automatic("The client's lease ends, or newer reports replace the report.")
                    .harmlessBecause("Reports of failures, which halt a canary, are replaced last."));

    static final Table<DataKeyId, DataKey> DATA_KEYS = Table.of(10, "data keys", DataKeyId.class, DataKey.class)
            .retention(Retention.automatic("The namespace has had no file and no draft in any cluster for 7 days."));

    /// The requests that were applied in the last day, by their numbers.
    static final Receipts<Long, AppliedRequests.Applied> REQUESTS = new Receipts<>(
            Table.of(16, "requests", Long.class, AppliedRequests.Applied.class)
                    .retention(Retention.automatic("The request was applied a day ago, and another one is applied.")),
            17,
            FeatureLevel.SECOND,
            AppliedRequests.Applied::timeMillis);

    /// What feature level 1 has instead of [#REQUESTS], keyed by the last byte of the numbers.
    static final Table<Long, AppliedRequests> APPLIED = Table.of(
                    11, "applied requests", Long.class, AppliedRequests.class)
            .retention(Retention.limitedTo(
                            AppliedRequests.LISTS, "Later requests remove the rows that are older than a day.")
                    .harmlessBecause("Only feature level 1 writes this table."));

    static final Table<EmptySince, Empty> EMPTY_ORDER = Table.ofKeys(13, "empty order", EmptySince.class);

    /// The namespaces that have no file and no draft, with the time since when.
    static final Table<NamespaceId, Long> EMPTY = Table.of(14, "empty namespaces", NamespaceId.class, Long.class)
            .indexedBy(EMPTY_ORDER, (id, sinceMillis) -> List.of(new EmptySince(sinceMillis, id)))
            .retention(Retention.automatic("The namespace is used again, or 7 days have passed."));

    /// Its only key is 0.
    static final Table<Integer, Deleted> DELETED =
            Table.of(15, "deleted namespaces", Integer.class, Deleted.class).retention(Retention.fixedRows(1));

    static final List<Table<?, ?>> ALL = List.of(
            CURRENT,
            RELEASES,
            DRAFTS,
            SETTINGS,
            PUBLIC_OWNERS,
            REPORTS,
            DATA_KEYS,
            APPLIED,
            EMPTY,
            DELETED,
            REQUESTS.table());

    private ConfigTables() {}
}
