package io.althing.feature.config.state;

import static io.althing.feature.config.state.ConfigTables.CURRENT;
import static io.althing.feature.config.state.ConfigTables.DATA_KEYS;
import static io.althing.feature.config.state.ConfigTables.DRAFTS;
import static io.althing.feature.config.state.ConfigTables.DUE_CANARIES;
import static io.althing.feature.config.state.ConfigTables.DUE_DRAFTS;
import static io.althing.feature.config.state.ConfigTables.PUBLIC_OWNERS;
import static io.althing.feature.config.state.ConfigTables.SETTINGS;

import io.althing.feature.config.state.ConfigTables.DataKeyId;
import io.althing.feature.config.state.ConfigTables.Due;
import io.althing.feature.config.state.ConfigTables.PublicName;
import io.althing.feature.config.state.model.ChangeNote;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Executes the operations of one request.
final class ConfigWriter {
    /// The maximum number of scheduled releases and promotions in one request. The next request
    /// handles the rest.
    private static final int DUE_MAX = 100;

    private final Workspace keys;
    private final ConfigReader reader;
    private final ReleaseWriter releases;
    private final DraftWriter drafts;
    private final CanaryWriter canaries;
    private final EmptyNamespaces empty;
    private final ChangeNote note;
    private final List<NamespaceId> deferred = new ArrayList<>();

    ConfigWriter(Workspace keys, ChangeNote note) {
        this.keys = keys;
        this.reader = new ConfigReader(keys);
        this.releases = new ReleaseWriter(keys, note);
        this.drafts = new DraftWriter(keys, releases, note);
        this.canaries = new CanaryWriter(keys, releases, note);
        this.empty = new EmptyNamespaces(keys);
        this.note = note;
    }

    /// Returns the namespaces whose copies are not complete.
    List<NamespaceId> deferred() {
        return deferred;
    }

    void execute(ConfigOperation operation) {
        switch (operation) {
            case ConfigOperation.Publish publish -> releases.publish(publish);
            case ConfigOperation.RollBack rollBack -> {
                // A bad release must be revocable while the feature is full.
                keys.useQuotaReserve();
                releases.rollBack(rollBack);
            }
            case ConfigOperation.Remove remove -> releases.remove(remove);
            case ConfigOperation.SaveDraft save -> drafts.save(save);
            case ConfigOperation.DeleteDraft delete -> drafts.delete(delete);
            case ConfigOperation.ReviewDraft review -> drafts.review(review);
            case ConfigOperation.ReleaseDraft release -> drafts.release(release);
            case ConfigOperation.StartCanary start -> canaries.start(start);
            case ConfigOperation.ChangeCanaryRule change -> canaries.changeRule(change);
            case ConfigOperation.EndCanary end -> canaries.end(end);
            case ConfigOperation.Report report -> {
                keys.useQuotaReserve();
                canaries.report(report);
            }
            case ConfigOperation.PutSettings put -> putSettings(put);
            case ConfigOperation.PutDataKey put -> putDataKey(put);
            case ConfigOperation.CopyNamespaces(var copies, var isFromApollo) ->
                deferred.addAll(new NamespaceCopier(keys, note, isFromApollo).copy(copies));
            case ConfigOperation.RunDue _ -> runDue();
            case ConfigOperation.DeleteEmpty(var emptyMillis) -> empty.deleteOlderThan(emptyMillis);
        }
        if (mayFillOrEmpty(operation) instanceof NamespaceId id) {
            empty.update(id);
        }
    }

    /// Returns the namespace that an operation may have made empty or not empty, or null for none.
    private static @Nullable NamespaceId mayFillOrEmpty(ConfigOperation operation) {
        return switch (operation) {
            case ConfigOperation.Publish publish -> publish.namespace();
            case ConfigOperation.RollBack rollBack -> rollBack.namespace();
            case ConfigOperation.Remove remove -> remove.namespace();
            case ConfigOperation.SaveDraft save -> save.namespace();
            case ConfigOperation.DeleteDraft delete -> delete.namespace();
            case ConfigOperation.StartCanary start -> start.namespace();
            case ConfigOperation.EndCanary end -> end.namespace();
            case ConfigOperation.PutSettings put -> put.namespace().inCluster(NamespaceId.DEFAULT);
            case ConfigOperation.PutDataKey put -> put.namespace().inCluster(NamespaceId.DEFAULT);
            case ConfigOperation.ReviewDraft _,
                    ConfigOperation.ReleaseDraft _,
                    ConfigOperation.ChangeCanaryRule _,
                    ConfigOperation.Report _,
                    ConfigOperation.CopyNamespaces _,
                    ConfigOperation.RunDue _,
                    ConfigOperation.DeleteEmpty _ -> null;
        };
    }

    private void putDataKey(ConfigOperation.PutDataKey put) {
        var id = DataKeyId.of(put.namespace(), put.key().number());
        ConfigRefusal.checkRevision(put.namespace(), ConfigReader.revision(DATA_KEYS.row(keys, id)), put.ifRevision());
        var first = DATA_KEYS.where(id.namespace()).first(keys);
        if (id.number()
                < (first == null ? reader.firstDataKeyNumber() : first.key().number())) {
            // The sender has not seen that keys were deleted. It must not bring back their numbers.
            throw ConfigRefusal.CHANGED.because(
                    "the data keys of " + id.namespace().path() + " have changed: try again");
        }
        DATA_KEYS.put(keys, id, put.key());
    }

    private void putSettings(ConfigOperation.PutSettings put) {
        // A limit on the history is the way to free space.
        keys.useQuotaReserve();
        var id = put.namespace().inCluster(NamespaceId.DEFAULT);
        ConfigRefusal.checkRevision(id, reader.settingsRevision(id), put.ifRevision());
        String owner = reader.publicOwner(id);
        boolean isOwner = owner.equals(id.application());
        if (put.settings().isPublic() && !isOwner) {
            if (!owner.isEmpty()) {
                throw ConfigRefusal.PUBLIC_NAME_TAKEN.because("the application " + owner
                        + " already has a public namespace of this name: choose another name");
            }
            PUBLIC_OWNERS.put(keys, PublicName.of(id), id.application());
        } else if (!put.settings().isPublic() && isOwner) {
            PUBLIC_OWNERS.put(keys, PublicName.of(id), "");
        }
        SETTINGS.put(keys, id, put.settings());
        // Write the row again to notify clients, because they may now inherit from another namespace.
        CURRENT.put(keys, id, reader.current(id));
    }

    /// Executes the scheduled releases and promotions that are due. Their timers are index rows, so
    /// each timer is removed automatically when its draft or canary changes.
    private void runDue() {
        var allDue = Stream.of(
                        DUE_DRAFTS.all().through(keys.dateMillis()),
                        DUE_CANARIES.all().through(keys.timeMillis()))
                .flatMap(timers -> timers.keys(keys, DUE_MAX).stream())
                .sorted(Comparator.comparingLong(Due::dueMillis))
                .limit(DUE_MAX)
                .toList();
        for (Due due : allDue) {
            if (releases.isReleasedNow(due.namespace())) {
                continue;
            }
            // The new release is charged to the user who scheduled it.
            NamespaceId id = due.namespace();
            if (due.canary().isEmpty()) {
                keys.runOnAccount(keys.accountOf(DRAFTS.bytesOf(id)), () -> drafts.runDue(id));
            } else {
                keys.runOnAccount(keys.accountOf(DUE_CANARIES.bytesOf(due)), () -> canaries.runDue(id, due.canary()));
            }
            if (keys.budget().isSpent()) {
                return;
            }
        }
    }
}
