package io.althing.feature.config.state;

import static io.althing.feature.config.state.ConfigTables.REPORTS;
import static io.althing.feature.config.state.ConfigTables.REPORT_ADDRESSES;

import io.althing.feature.config.state.ConfigTables.ReportAddress;
import io.althing.feature.config.state.ConfigTables.ReportKey;
import io.althing.feature.config.state.model.ClientReport;
import io.althing.feature.config.state.model.ReportStatus;
import io.althing.platform.state.Empty;
import io.althing.platform.state.Row;
import io.althing.platform.state.Slice;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Limit;
import io.althing.store.module.Workspace;
import java.util.Comparator;

/// Stores the reports of clients. A client that may read a namespace can report under any number of
/// ids. So the number of reports is limited, and new reports replace the oldest ones.
record ClientReportWriter(Workspace keys) {
    @Limit(
            of = "clients whose reports a namespace keeps",
            per = Limit.Per.OWNER,
            beyond = "older reports are replaced",
            harmless = "reports of failures are replaced last")
    static final int CLIENTS_MAX = 10_000;

    /// The maximum number of reports from one IP address for a namespace. It prevents the clients
    /// at one address from displacing the reports of all others.
    static final int CLIENTS_AT_ADDRESS_MAX = 1_000;

    /// When a limit is reached, the oldest 1/100 of the reports is deleted at once, because finding
    /// the oldest is slow.
    private static final int DELETED_SHARE = 100;

    void put(ConfigOperation.Report report) {
        var id = report.namespace();
        var client = report.client();
        // A client that watches may also report. Its report can halt a canary, so the record of the watch must not
        // replace it.
        if (report.status() == ReportStatus.SENT
                && keys.featureLevel() >= FeatureLevel.SECOND
                && REPORTS.get(keys, new ReportKey(id, client.id())) instanceof ClientReport own
                && own.status() != ReportStatus.SENT) {
            return;
        }
        if (!REPORT_ADDRESSES.contains(keys, new ReportAddress(id, client.ip(), client.id()))) {
            deleteOldest(REPORT_ADDRESSES.where(id, client.ip()), CLIENTS_AT_ADDRESS_MAX);
            deleteOldest(REPORT_ADDRESSES.where(id), CLIENTS_MAX);
        }
        var stored =
                new ClientReport(client, report.release(), report.status(), report.message(), keys.calendarMillis());
        REPORTS.put(keys, new ReportKey(id, client.id()), stored, report.lease());
    }

    private void deleteOldest(Slice<ReportAddress, Empty> addresses, int max) {
        if (addresses.count(keys) >= max) {
            // A report of a failure keeps a canary from being promoted, so it is replaced last.
            boolean keepsFailures = keys.featureLevel() >= FeatureLevel.SECOND;
            Comparator<Row<ReportKey, ClientReport>> failuresLast = Comparator.comparing(
                    row -> keepsFailures && row.value().status().isFailure());
            addresses
                    .scan(keys)
                    .flatMap(address -> REPORTS.where(
                                    address.key().namespace(), address.key().client())
                            .scan(keys))
                    .sorted(failuresLast.thenComparingLong(Row::modRevision))
                    .limit(max / DELETED_SHARE)
                    .forEach(oldest -> REPORTS.delete(keys, oldest.key()));
        }
    }
}
