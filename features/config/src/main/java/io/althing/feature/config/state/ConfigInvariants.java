package io.althing.feature.config.state;

import io.althing.feature.config.state.model.Canary;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;

/// What must hold between the keys of the module. For tests.
final class ConfigInvariants {
    private static final KeyRange ALL = new KeyRange(Bytes.EMPTY, null);

    private final KeyspaceView keys;
    private final ConfigReader reader;

    ConfigInvariants(KeyspaceView keys) {
        this.keys = keys;
        this.reader = new ConfigReader(keys);
    }

    void check() {
        for (KeyValue pair : keys.range(ALL, Integer.MAX_VALUE)) {
            check(pair);
        }
    }

    private void check(KeyValue pair) {
        var key = pair.key();
        switch (ConfigKeys.kind(key)) {
            case ConfigKeys.CURRENT -> checkCurrent(ConfigKeys.namespace(key));
            case ConfigKeys.RELEASE -> {
                var release = RecordCodec.release(pair);
                require(
                        ConfigKeys.release(release.namespace(), release.revision())
                                        .equals(key)
                                && release.revision() == pair.createRevision()
                                && pair.version() == 1,
                        "a release has the revision of its creation and never changes");
                requireListed(release.namespace());
            }
            case ConfigKeys.DRAFT -> checkDraft(ConfigKeys.namespace(key));
            case ConfigKeys.DUE -> checkDue(key);
            case ConfigKeys.SETTINGS -> requireListed(ConfigKeys.namespace(key));
            case ConfigKeys.REPORT, ConfigKeys.ADDRESS ->
                require(pair.lease() != 0 && keys.hasLease(pair.lease()), "a report has a lease that exists");
            case ConfigKeys.PUBLIC, ConfigKeys.DATA_KEY, ConfigKeys.APPLIED -> {
                // Depends on no other key.
            }
            default -> throw new IllegalStateException("does not hold: the kind of key " + key + " is known");
        }
    }

    private void requireListed(NamespaceId id) {
        require(keys.get(ConfigKeys.key(ConfigKeys.CURRENT, id)) != null, id.path() + " is listed");
    }

    private void checkCurrent(NamespaceId id) {
        var current = reader.current(id);
        requireRelease(id, current.release());
        for (Canary canary : current.canaries()) {
            require(canary.release() != 0, "a canary has a release");
            requireRelease(id, canary.release());
            requireRelease(id, canary.base());
            if (canary.promoteAtMillis() != 0 && !canary.isHalted()) {
                require(
                        keys.get(ConfigKeys.due(canary.promoteAtMillis(), id, canary.name())) != null,
                        "canary " + canary.name() + " of " + id.path() + " has its timer");
            }
        }
    }

    private void requireRelease(NamespaceId id, long revision) {
        require(revision == 0 || reader.release(id, revision) != null, id.path() + " has release " + revision);
    }

    private void checkDraft(NamespaceId id) {
        requireListed(id);
        var draft = reader.draft(id);
        if (draft == null) {
            throw new IllegalStateException("does not hold: the draft of " + id.path() + " exists");
        }
        requireRelease(id, draft.base());
        require(
                draft.reviews().stream()
                        .noneMatch(
                                review -> draft.authors().contains(review.note().user())),
                "no author reviews the draft of " + id.path());
        var schedule = draft.schedule();
        require(
                schedule == null || keys.get(ConfigKeys.due(schedule.atMillis(), id, "")) != null,
                "the scheduled draft of " + id.path() + " has its timer");
    }

    private void checkDue(Bytes key) {
        var id = ConfigKeys.namespace(key);
        String name = ConfigKeys.lastName(key);
        long atMillis = ConfigKeys.dueMillis(key);
        if (name.isEmpty()) {
            var draft = reader.draft(id);
            var schedule = draft == null ? null : draft.schedule();
            require(schedule != null && schedule.atMillis() == atMillis, "a timer has a draft in " + id.path());
        } else {
            var canary = reader.current(id).canary(name);
            require(
                    canary != null && !canary.isHalted() && canary.promoteAtMillis() == atMillis,
                    "a timer has a canary in " + id.path());
        }
    }

    private static void require(boolean holds, String invariant) {
        if (!holds) {
            throw new IllegalStateException("does not hold: " + invariant);
        }
    }
}
