package io.althing.feature.config.service.nativeapi;

import io.althing.api.mapping.Mapping;
import io.althing.api.v1.ConfigCanary;
import io.althing.api.v1.ConfigDraft;
import io.althing.api.v1.ConfigHistoryRequest;
import io.althing.api.v1.ConfigHistoryResponse;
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
import io.althing.feature.config.state.model.ClientReport;
import io.althing.feature.config.state.model.CurrentReleases;
import io.althing.feature.config.state.model.Draft;
import io.althing.feature.config.state.model.DraftReview;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.NamespaceSettings;
import io.althing.feature.config.state.model.Release;
import io.althing.platform.grpc.PageLimit;
import io.althing.store.auth.Caller;
import java.util.List;

/// Builds the lists, descriptions and histories of namespaces from one state of the store.
///
/// @param caller the caller, who receives only the data that it may read
record NamespaceListing(ConfigAccess access, ConfigReader reader, Caller caller) {
    private static final Mapping<Release, ConfigRelease> RELEASE = Mapping.of(Release.class, ConfigRelease.class)
            .copy("release", "revision")
            .omit("file");
    private static final Mapping<Canary, ConfigCanary> CANARY =
            Mapping.of(Canary.class, ConfigCanary.class).omit("release", "promoteAtMillis");
    private static final Mapping<Draft, ConfigDraft> DRAFT = Mapping.of(Draft.class, ConfigDraft.class)
            .copy("draft", "revision")
            .copy("releaseAtMillis", "schedule.atMillis")
            .using(Mapping.of(DraftReview.class, ConfigReview.class).copy("approved", "isApproval"));
    private static final Mapping<ClientReport, ConfigReport> REPORT =
            Mapping.of(ClientReport.class, ConfigReport.class);
    private static final Mapping<NamespaceSettings, io.althing.api.v1.NamespaceSettings> SETTINGS =
            Mapping.of(NamespaceSettings.class, io.althing.api.v1.NamespaceSettings.class);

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
        reader.reports(id).forEach(report -> message.addReports(REPORT.apply(report)));
        var draft = access.mayRead(caller, ConfigPermission.DRAFT, id) ? reader.draft(id) : null;
        if (draft != null) {
            message.setDraft(DRAFT.apply(draft));
        }
        if (access.mayRead(caller, ConfigPermission.SETTINGS, id)) {
            message.setSettings(SETTINGS.apply(reader.settings(id))).setSettingsRevision(reader.settingsRevision(id));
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
        var message = CANARY.apply(canary).toBuilder().setPromoteAtMillis(reader.promotionDateMillis(canary));
        var release = reader.release(id, canary.release());
        return release == null
                ? message.build()
                : message.setRelease(message(release, true)).build();
    }

    static ConfigRelease message(Release release, boolean hasText) {
        return RELEASE.apply(release).toBuilder()
                .setFile(ConfigMessages.message(release.file(), hasText))
                .build();
    }
}
