package io.althing.feature.config.state;

import static io.althing.feature.config.state.ConfigTables.CURRENT;
import static io.althing.feature.config.state.ConfigTables.RELEASES;

import io.althing.feature.config.state.ConfigTables.ReleaseKey;
import io.althing.feature.config.state.model.Canary;
import io.althing.feature.config.state.model.ChangeNote;
import io.althing.feature.config.state.model.ClientReport;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.ReleaseKind;
import io.althing.feature.config.state.model.ReportStatus;
import io.althing.store.data.Limit;
import io.althing.store.module.Workspace;
import java.util.List;

/// Starts, changes, promotes and halts canaries, on request or because of the reports of clients.
final class CanaryWriter {
    @Limit(of = "canaries of a namespace", per = Limit.Per.OWNER)
    static final int CANARIES_MAX = 20;

    private final Workspace keys;
    private final ConfigReader reader;
    private final ReleaseWriter releases;
    private final ChangeNote note;

    CanaryWriter(Workspace keys, ReleaseWriter releases, ChangeNote note) {
        this.keys = keys;
        this.reader = new ConfigReader(keys);
        this.releases = releases;
        this.note = note;
    }

    void start(ConfigOperation.StartCanary start) {
        var id = start.namespace();
        var current = reader.current(id).without(start.name());
        if (current.canaries().size() >= CANARIES_MAX) {
            throw ConfigRefusal.tooMany();
        }
        checkApproval(id, asRelease(start.file(), start.name()));
        releases.checkFile(id, start.file(), start.checkedSettings());
        long revision = releases.add(id, ReleaseKind.CANARY, 0, start.file(), releases.authors(), note);
        long afterMillis = Math.min(start.promoteAfterMillis(), Long.MAX_VALUE - note.millis());
        var canary = new Canary(
                start.name(),
                revision,
                current.release(),
                start.rule(),
                start.haltAfterFailures(),
                afterMillis == 0 ? 0 : keys.timeAfter(afterMillis),
                "");
        CURRENT.put(keys, id, current.with(canary));
    }

    /// Returns the file of a canary as it would be released to all clients.
    private NamespaceFile asRelease(NamespaceFile file, String canary) {
        return reader.isWhole(file, canary) ? file.withoutWholeLabel() : file;
    }

    private void checkApproval(NamespaceId id, NamespaceFile file) {
        int approvals = reader.settings(id).approvals();
        var draft = reader.draft(id);
        if (approvals > 0
                && (draft == null
                        || !draft.isApproved(approvals)
                        || !draft.file().equals(file))) {
            throw ConfigRefusal.notApproved(id);
        }
    }

    private Canary canary(NamespaceId id, String name) {
        var canary = reader.current(id).canary(name);
        if (canary == null) {
            throw ConfigRefusal.NO_SUCH_CANARY.because("there is no canary " + name);
        }
        return canary;
    }

    void changeRule(ConfigOperation.ChangeCanaryRule change) {
        var id = change.namespace();
        var canary = canary(id, change.name());
        CURRENT.put(keys, id, reader.current(id).with(canary.withRule(change.rule())));
    }

    void end(ConfigOperation.EndCanary end) {
        var id = end.namespace();
        var canary = canary(id, end.name());
        if (!end.isPromoted()) {
            CURRENT.put(keys, id, reader.current(id).without(canary.name()));
        } else if (!promote(id, canary)) {
            throw ConfigRefusal.TOO_LONG.because("the canary of " + id.path()
                    + " and its current release are too long for one file: divide it into several namespaces");
        }
    }

    /// Releases a canary to all clients.
    ///
    /// @return false if nothing was changed, because the canary's file would be too long once
    ///     merged with the current release
    private boolean promote(NamespaceId id, Canary canary) {
        var current = reader.current(id);
        var release = reader.canaryRelease(id, canary, current.release());
        if (release == null) {
            return false;
        }
        CURRENT.put(keys, id, current.without(canary.name()));
        var file = asRelease(release.file(), canary.name());
        releases.releaseToAll(id, ReleaseKind.PROMOTION, canary.release(), file, release.authors(), note);
        return true;
    }

    void report(ConfigOperation.Report report) {
        var id = report.namespace();
        if (!keys.hasClientLease(report.lease())) {
            throw ConfigRefusal.NO_SUCH_LEASE.because("the lease has ended: grant another one");
        }
        if (!RELEASES.contains(keys, ReleaseKey.of(id, report.release()))) {
            throw ConfigRefusal.noSuchRelease(id);
        }
        new ClientReportWriter(keys).put(report);
        if (!report.status().isFailure()) {
            return;
        }
        for (Canary canary : reader.current(id).canaries()) {
            if (canary.release() == report.release() && canary.haltAfterFailures() > 0 && !canary.isHalted()) {
                long failures = failures(id, canary);
                if (failures >= canary.haltAfterFailures()) {
                    halt(
                            id,
                            canary,
                            failures + " clients failed, the last one was "
                                    + report.client().id() + ": " + report.message());
                }
            }
        }
    }

    private List<ClientReport> reports(NamespaceId id, Canary canary) {
        return reader.reports(id).stream()
                .filter(report -> report.release() == canary.release())
                .toList();
    }

    private long failures(NamespaceId id, Canary canary) {
        return reports(id, canary).stream()
                .filter(report -> report.status().isFailure())
                .count();
    }

    private void halt(NamespaceId id, Canary canary, String reason) {
        CURRENT.put(keys, id, reader.current(id).with(canary.halted(reason)));
    }

    /// Handles a canary whose scheduled promotion is due. It is promoted if at least one client has
    /// applied it and none has failed. Otherwise it is halted.
    void runDue(NamespaceId id, String name) {
        var canary = canary(id, name);
        boolean isApplied = reports(id, canary).stream().anyMatch(report -> report.status() == ReportStatus.APPLIED);
        long failures = failures(id, canary);
        if (failures > 0) {
            halt(id, canary, failures + " clients had failed when it was to be promoted");
        } else if (!isApplied) {
            halt(id, canary, "no client had applied it when it was to be promoted");
        } else if (!promote(id, canary)) {
            halt(id, canary, "with the later releases, its file was too long to be promoted");
        }
    }
}
