package io.althing.feature.config.service.nativeapi;

import io.althing.api.v1.ConfigCanary;
import io.althing.api.v1.ConfigDraft;
import io.althing.api.v1.ConfigHistoryRequest;
import io.althing.api.v1.ConfigHistoryResponse;
import io.althing.api.v1.ConfigNote;
import io.althing.api.v1.ConfigRelease;
import io.althing.api.v1.ConfigReport;
import io.althing.api.v1.ConfigReview;
import io.althing.api.v1.ListNamespacesRequest;
import io.althing.api.v1.ListNamespacesResponse;
import io.althing.api.v1.ListedNamespace;
import io.althing.api.v1.NamespaceDescription;
import io.althing.feature.config.service.ConfigAccess;
import io.althing.feature.config.state.ConfigPermission;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.model.Canary;
import io.althing.feature.config.state.model.ChangeNote;
import io.althing.feature.config.state.model.ClientReport;
import io.althing.feature.config.state.model.CurrentReleases;
import io.althing.feature.config.state.model.Draft;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.Release;
import io.althing.feature.config.state.model.ReleaseKind;
import io.althing.platform.grpc.PageLimit;
import io.althing.store.auth.Caller;
import java.util.List;

/// Builds the lists, descriptions and histories of namespaces from one state of the store.
///
/// @param caller the caller, who receives only the data that it may read
record NamespaceListing(ConfigAccess access, ConfigReader reader, Caller caller) {
    private static final int RELEASES = 20;
    private static final int RELEASES_MAX = 100;

    /// A page of the history ends as soon as its files have this many characters in total.
    private static final long TEXT_LENGTH_MAX = 8L * NamespaceFile.TEXT_LENGTH_MAX;

    ListNamespacesResponse list(ListNamespacesRequest request) {
        var page = reader.page(
                request.getNamesList(),
                request.getPage(),
                PageLimit.of(request.getLimit()),
                id -> access.mayRead(caller, ConfigPermission.RELEASES, id));
        var response = ListNamespacesResponse.newBuilder()
                .setRevision(reader.storeRevision())
                .setNextPage(page.token());
        page.rows().forEach(row -> response.addNamespaces(listed(row.key(), row.value())));
        return response.build();
    }

    ListedNamespace listed(NamespaceId id, CurrentReleases current) {
        return ListedNamespace.newBuilder()
                .setNamespace(ConfigMessages.message(id))
                .setRelease(current.release())
                .setHasDraft(reader.draft(id) != null)
                .setCanaries(current.canaries().size())
                .setClients(reader.reportCount(id))
                .build();
    }

    NamespaceDescription describe(NamespaceId id) {
        var message = NamespaceDescription.newBuilder().setRevision(reader.storeRevision());
        var current = reader.current(id);
        var release = current.release() == 0 ? null : reader.release(id, current.release());
        if (release != null) {
            message.setRelease(message(release, true));
        }
        current.canaries().forEach(canary -> message.addCanaries(message(id, canary)));
        reader.reports(id).forEach(report -> message.addReports(message(report)));
        var draft = access.mayRead(caller, ConfigPermission.DRAFT, id) ? reader.draft(id) : null;
        if (draft != null) {
            message.setDraft(message(draft));
        }
        if (access.mayRead(caller, ConfigPermission.SETTINGS, id)) {
            message.setSettings(ConfigMessages.message(reader.settings(id)))
                    .setSettingsRevision(reader.settingsRevision(id));
        }
        return message.build();
    }

    ConfigHistoryResponse history(NamespaceId id, ConfigHistoryRequest request) {
        long before = request.getBefore() <= 0 ? Long.MAX_VALUE : request.getBefore();
        int limit = request.getLimit() <= 0 ? RELEASES : Math.min(request.getLimit(), RELEASES_MAX);
        var response = ConfigHistoryResponse.newBuilder().setRevision(reader.storeRevision());
        long length = 0;
        while (response.getReleasesCount() < limit && length < TEXT_LENGTH_MAX) {
            // Read one release at a time, because files can be large.
            List<Release> next = reader.history(id, before, 1);
            if (next.isEmpty()) {
                break;
            }
            var release = next.getFirst();
            response.addReleases(message(release, !request.getWithoutFiles()));
            length += request.getWithoutFiles() ? 0 : release.file().text().length();
            before = release.revision();
        }
        return response.build();
    }

    private ConfigCanary message(NamespaceId id, Canary canary) {
        var message = ConfigCanary.newBuilder()
                .setName(canary.name())
                .setRule(ConfigMessages.message(canary.rule()))
                .setHaltAfterFailures(canary.haltAfterFailures())
                .setPromoteAtMillis(reader.promotionDateMillis(canary))
                .setHaltReason(canary.haltReason());
        var release = reader.release(id, canary.release());
        return release == null
                ? message.build()
                : message.setRelease(message(release, true)).build();
    }

    static ConfigRelease message(Release release, boolean hasText) {
        return ConfigRelease.newBuilder()
                .setRelease(release.revision())
                .setKind(message(release.kind()))
                .setSource(release.source())
                .setFile(ConfigMessages.message(release.file(), hasText))
                .addAllAuthors(release.authors())
                .setNote(message(release.note()))
                .build();
    }

    private static ConfigRelease.Kind message(ReleaseKind kind) {
        return switch (kind) {
            case PUBLISHED -> ConfigRelease.Kind.PUBLISHED;
            case ROLLBACK -> ConfigRelease.Kind.ROLLBACK;
            case CANARY -> ConfigRelease.Kind.CANARY;
            case PROMOTION -> ConfigRelease.Kind.PROMOTION;
            case REMOVAL -> ConfigRelease.Kind.REMOVAL;
        };
    }

    private static ConfigNote message(ChangeNote note) {
        return ConfigNote.newBuilder()
                .setUser(note.user())
                .setMillis(note.millis())
                .setReason(note.reason())
                .build();
    }

    private static ConfigDraft message(Draft draft) {
        var message = ConfigDraft.newBuilder()
                .setDraft(draft.revision())
                .setFile(ConfigMessages.message(draft.file(), true))
                .setBase(draft.base())
                .addAllAuthors(draft.authors())
                .setNote(message(draft.note()))
                .setProblem(draft.problem());
        draft.reviews()
                .forEach(review -> message.addReviews(ConfigReview.newBuilder()
                        .setApproved(review.isApproval())
                        .setNote(message(review.note()))));
        var schedule = draft.schedule();
        return schedule == null
                ? message.build()
                : message.setReleaseAtMillis(schedule.atMillis()).build();
    }

    private static ConfigReport message(ClientReport report) {
        return ConfigReport.newBuilder()
                .setClient(ConfigMessages.message(report.client()))
                .setRelease(report.release())
                .setStatus(ConfigMessages.message(report.status()))
                .setMessage(report.message())
                .setMillis(report.millis())
                .build();
    }
}
