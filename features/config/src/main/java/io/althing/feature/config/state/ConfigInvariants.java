package io.althing.feature.config.state;

import static io.althing.feature.config.state.ConfigTables.CURRENT;
import static io.althing.feature.config.state.ConfigTables.DRAFTS;
import static io.althing.feature.config.state.ConfigTables.RELEASES;
import static io.althing.feature.config.state.ConfigTables.REPORTS;
import static io.althing.feature.config.state.ConfigTables.SETTINGS;
import static io.althing.platform.state.StateInvariant.require;

import io.althing.feature.config.state.ConfigTables.ReleaseKey;
import io.althing.feature.config.state.model.Canary;
import io.althing.feature.config.state.model.CurrentReleases;
import io.althing.feature.config.state.model.Draft;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.Release;
import io.althing.platform.state.Row;
import io.althing.store.module.KeyspaceView;

/// Checks that the tables of the configuration are consistent with each other.
record ConfigInvariants(KeyspaceView keys) {

    void check() {
        CURRENT.all().scan(keys).forEach(row -> checkCurrent(row.key(), row.value()));
        RELEASES.all().scan(keys).forEach(this::checkRelease);
        DRAFTS.all().scan(keys).forEach(row -> checkDraft(row.key(), row.value()));
        SETTINGS.all().scan(keys).forEach(row -> requireListed(row.key()));
        require(
                ConfigTables.EMPTY
                        .all()
                        .scan(keys)
                        .allMatch(
                                row -> new ConfigReader(keys).current(row.key()).equals(CurrentReleases.NONE)
                                        && !DRAFTS.contains(keys, row.key())),
                "a namespace that waits for its deletion is empty");
        require(
                REPORTS.all().scan(keys).allMatch(row -> keys.hasLease(row.lease())),
                "a report has a lease that exists");
    }

    private void checkRelease(Row<ReleaseKey, Release> row) {
        var release = row.value();
        require(
                ReleaseKey.of(release.namespace(), release.revision()).equals(row.key())
                        && release.revision() <= row.createRevision()
                        && row.version() == 1,
                "a release has the revision of its creation, or was restored later, and never changes");
        requireListed(release.namespace());
    }

    private void requireListed(NamespaceId id) {
        require(CURRENT.contains(keys, id), id.path() + " is listed");
    }

    private void checkCurrent(NamespaceId id, CurrentReleases current) {
        requireRelease(id, current.release());
        for (Canary canary : current.canaries()) {
            require(canary.release() != 0, "a canary has a release");
            requireRelease(id, canary.release());
            requireRelease(id, canary.base());
        }
    }

    private void requireRelease(NamespaceId id, long revision) {
        require(
                revision == 0 || RELEASES.contains(keys, ReleaseKey.of(id, revision)),
                id.path() + " has release " + revision);
    }

    private void checkDraft(NamespaceId id, Draft draft) {
        requireListed(id);
        requireRelease(id, draft.base());
        require(
                draft.reviews().stream()
                        .noneMatch(
                                review -> draft.authors().contains(review.note().user())),
                "no author reviews the draft of " + id.path());
    }
}
