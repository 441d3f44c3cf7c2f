package io.althing.feature.config.state;

import io.althing.feature.config.state.ConfigResponse.Reason;
import io.althing.feature.config.state.model.Canary;
import io.althing.feature.config.state.model.ChangeNote;
import io.althing.feature.config.state.model.ClientReport;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.ReleaseKind;
import io.althing.feature.config.state.model.ReportStatus;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.Workspace;
import java.util.List;

/// Starts and ends canaries, by request or by what clients report.
final class CanaryWriter {
    private static final int CANARIES_MAX = 20;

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

    void start(ConfigOperation.StartCanary start) throws RefusalException {
        var id = start.namespace();
        var current = reader.current(id).without(start.name());
        if (current.canaries().size() >= CANARIES_MAX) {
            throw new RefusalException(Reason.TOO_MANY, id);
        }
        checkApproval(id, start.file());
        releases.checkFile(id, start.file(), start.checkedSettings());
        releases.checkOnce(id);
        var replaced = reader.current(id).canary(start.name());
        if (replaced != null) {
            releases.deleteTimer(id, replaced);
        }
        long revision = releases.add(id, ReleaseKind.CANARY, 0, start.file(), releases.authors(), note);
        var canary = new Canary(
                start.name(),
                revision,
                current.release(),
                start.rule(),
                start.haltAfterFailures(),
                start.promoteAtMillis(),
                "");
        releases.put(id, current.with(canary));
        if (start.promoteAtMillis() != 0) {
            keys.put(ConfigKeys.due(start.promoteAtMillis(), id, start.name()), Bytes.EMPTY);
        }
    }

    private void checkApproval(NamespaceId id, NamespaceFile file) throws RefusalException {
        int approvals = reader.settings(id).approvals();
        var draft = reader.draft(id);
        if (approvals > 0
                && (draft == null
                        || !draft.isApproved(approvals)
                        || !draft.file().equals(file))) {
            throw new RefusalException(Reason.NOT_APPROVED, id);
        }
    }

    private Canary canary(NamespaceId id, String name) throws RefusalException {
        var canary = reader.current(id).canary(name);
        if (canary == null) {
            throw new RefusalException(Reason.NO_SUCH_CANARY, name);
        }
        return canary;
    }

    void changeRule(ConfigOperation.ChangeCanaryRule change) throws RefusalException {
        var id = change.namespace();
        var canary = canary(id, change.name());
        releases.put(id, reader.current(id).with(canary.withRule(change.rule())));
    }

    void end(ConfigOperation.EndCanary end) throws RefusalException {
        var id = end.namespace();
        var canary = canary(id, end.name());
        if (end.isPromoted()) {
            releases.checkOnce(id);
            if (!promote(id, canary)) {
                throw new RefusalException(Reason.TOO_LONG, id);
            }
        } else {
            releases.deleteTimer(id, canary);
            releases.put(id, reader.current(id).without(canary.name()));
        }
    }

    /// @return false if nothing has changed, as its file would be too long with the later releases
    private boolean promote(NamespaceId id, Canary canary) {
        var current = reader.current(id);
        var release = reader.canaryRelease(id, canary, current.release());
        if (release == null) {
            return false;
        }
        releases.deleteTimer(id, canary);
        releases.put(id, current.without(canary.name()));
        releases.releaseToAll(id, ReleaseKind.PROMOTION, canary.release(), release.file(), release.authors(), note);
        return true;
    }

    void report(ConfigOperation.Report operation) throws RefusalException {
        var id = operation.namespace();
        var report = operation.report();
        if (!keys.hasClientLease(operation.lease())) {
            throw new RefusalException(Reason.NO_SUCH_LEASE, id);
        }
        if (keys.count(KeyRange.single(ConfigKeys.release(id, report.release()))) == 0) {
            throw new RefusalException(Reason.NO_SUCH_RELEASE, id);
        }
        new ReportWriter(keys).put(operation);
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
        releases.deleteTimer(id, canary);
        releases.put(id, reader.current(id).with(canary.halted(reason)));
    }

    /// Promotes a canary whose time has come, or halts it if its clients do not show that it works.
    void runDue(NamespaceId id, String name, long atMillis) {
        var canary = reader.current(id).canary(name);
        if (canary == null || canary.isHalted() || canary.promoteAtMillis() != atMillis) {
            return;
        }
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
