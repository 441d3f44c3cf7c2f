package io.althing.feature.config.simulation;

import io.althing.feature.config.state.ConfigChanged;
import io.althing.feature.config.state.ConfigModule;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.ConfigRequest;
import io.althing.feature.config.state.PropertiesText;
import io.althing.feature.config.state.model.Canary;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.CurrentReleases;
import io.althing.feature.config.state.model.Draft;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.NamespaceSettings;
import io.althing.feature.config.state.model.Release;
import io.althing.feature.config.state.model.ReleaseKind;
import io.althing.simulation.check.Checks;
import io.althing.simulation.check.KeyspaceReplay;
import io.althing.simulation.workload.RecordedCall;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.watch.KeyEvent;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Replays the history of the configuration and checks that:
///
/// - the invariants of the state machine hold;
/// - each confirmed request took effect, and each rejected request did not;
/// - each file was released at most once, and only under the conditions of its request;
/// - clients receive what a simple model predicts, and are notified when it changes;
/// - no data key for secrets is lost.
public final class ConfigCheck {
    /// The invariants are checked only at every 16th revision, because checking them reads all
    /// keys.
    private static final int REVISIONS_PER_CHECK = 16;

    private static final List<ConfigClient> CLIENTS = List.of(ConfigClient.NONE, ConfigUsers.TESTER);

    private final SortedMap<Long, List<KeyEvent>> history;
    private final long thirdLevelRevision;
    private final ConfigUsers requests;
    private final KeyspaceReplay keys = new KeyspaceReplay();
    private final ConfigReader reader = new ConfigReader(keys);

    /// Confirmed requests, by their revision.
    private final SortedMap<Long, ConfigRequest> confirmed = new TreeMap<>();

    private final TreeSet<String> released = new TreeSet<>();
    private long checked;

    /// @param thirdLevelRevision all later revisions were applied with feature level 3
    public ConfigCheck(SortedMap<Long, List<KeyEvent>> history, long thirdLevelRevision, ConfigUsers requests) {
        this.history = history;
        this.thirdLevelRevision = thirdLevelRevision;
        this.requests = requests;
    }

    /// Returns the number of facts that were checked.
    public long checked() {
        return checked;
    }

    /// The state of a namespace at one revision.
    ///
    /// @param canaries the items of each canary, keyed by the canary's release
    /// @param firstCanaries the own items of each canary that began before the first release. Below
    ///     feature level 3, its clients receive only these, as in version 1.1
    /// @param dataKeys the decrypted data keys, ordered by number
    private record Seen(
            NamespaceId id,
            CurrentReleases current,
            @Nullable Draft draft,
            NamespaceSettings settings,
            SortedMap<Long, SortedMap<String, String>> canaries,
            SortedMap<Long, SortedMap<String, String>> firstCanaries,
            List<ClientView> clients,
            List<Bytes> dataKeys) {}

    /// What one client sees of a namespace.
    ///
    /// @param changes the ranges that the client watches
    private record ClientView(SortedMap<String, String> items, String version, long revision, List<KeyRange> changes) {}

    private Seen see(NamespaceId id) {
        var current = reader.current(id);
        var canaries = new TreeMap<Long, SortedMap<String, String>>();
        var firstCanaries = new TreeMap<Long, SortedMap<String, String>>();
        for (Canary canary : current.canaries()) {
            canaries.put(canary.release(), ofCanary(id, canary, current.release()));
            if (canary.base() == 0) {
                firstCanaries.put(canary.release(), ofRelease(id, canary.release()));
            }
        }
        return new Seen(
                id,
                current,
                reader.draft(id),
                reader.settings(id),
                canaries,
                firstCanaries,
                CLIENTS.stream().map(client -> see(id, client)).toList(),
                reader.dataKeys(id).stream().map(SimulatedMasterKeys::clear).toList());
    }

    private ClientView see(NamespaceId id, ConfigClient client) {
        var config = reader.read(id, client);
        return new ClientView(
                config == null ? new TreeMap<>() : items(config.file()),
                config == null ? "" : config.version(),
                reader.revision(id, client),
                reader.changes(id, client));
    }

    private static SortedMap<String, String> items(NamespaceFile file) {
        return PropertiesText.parse(file.text());
    }

    /// Checks the recorded calls against the history.
    ///
    /// @throws AssertionError if a guarantee is violated
    public void check(List<RecordedCall> calls) {
        for (RecordedCall call : calls) {
            var request = requests.request(call.command);
            if (request != null
                    && call.result() instanceof CommandResult.ModuleResult result
                    && result.response() instanceof ConfigChanged(var revision)) {
                confirmed.put(revision, request);
            }
        }
        var before = see();
        for (var revision : history.entrySet()) {
            keys.follow(revision.getValue());
            if (revision.getKey() % REVISIONS_PER_CHECK == 0) {
                ConfigModule.MACHINE.checkInvariants(keys);
            }
            var after = see();
            for (int i = 0; i < after.size(); i++) {
                check(revision.getKey(), before.get(i), after.get(i), revision.getValue());
            }
            var request = confirmed.remove(revision.getKey());
            if (request != null) {
                request.operations().forEach(operation -> checkEffect(revision.getKey(), operation));
            }
            before = after;
        }
        Checks.require(confirmed.isEmpty(), () -> "was confirmed and is not in the history: " + confirmed);
    }

    private List<Seen> see() {
        return ConfigUsers.NAMESPACES.stream().map(this::see).toList();
    }

    private void check(long revision, Seen before, Seen after, List<KeyEvent> events) {
        checked++;
        var id = after.id;
        var release = reader.release(id, revision);
        if (release != null) {
            checkRelease(before, release);
        }
        Checks.require(
                Collections.indexOfSubList(after.dataKeys, before.dataKeys) == 0,
                () -> "revision " + revision + " loses a key for the secrets of " + id);
        var draft = after.draft;
        if (draft != null && draft.revision() == revision) {
            Checks.require(
                    draft.reviews().isEmpty() && draft.schedule() == null,
                    () -> "an edited draft has the reviews or the schedule of the one before: " + draft);
            long known = before.draft == null ? 0 : before.draft.revision();
            Checks.require(
                    sender(draft.file()) instanceof ConfigOperation.SaveDraft save && save.ifDraft() == known,
                    () -> "a draft replaces one that its editor did not know: " + draft);
        }
        for (Canary canary : after.current.canaries()) {
            long failures = reader.reports(id).stream()
                    .filter(report -> report.release() == canary.release()
                            && report.status().isFailure())
                    .count();
            Checks.require(
                    canary.isHalted() || canary.haltAfterFailures() == 0 || failures < canary.haltAfterFailures(),
                    () -> failures + " clients fail, and it is not halted: " + canary);
        }
        for (int i = 0; i < CLIENTS.size(); i++) {
            checkClient(revision, id, CLIENTS.get(i), before.clients.get(i), after.clients.get(i), events);
        }
    }

    private @Nullable ConfigOperation sender(NamespaceFile file) {
        return requests.sender(sentId(file));
    }

    private static String sentId(NamespaceFile file) {
        return Objects.requireNonNull(items(file).get("id"));
    }

    /// Checks that a new release is allowed: its file was not released before, and the conditions
    /// of its request held.
    private void checkRelease(Seen before, Release release) {
        long current = before.current.release();
        var items = items(release.file());
        boolean isAllowed = switch (release.kind()) {
            case PUBLISHED -> released.add(sentId(release.file())) && isAllowed(before, release);
            case CANARY -> released.add(sentId(release.file()));
            case ROLLBACK -> {
                var source = reader.release(release.namespace(), release.source());
                // The source may already have been deleted from the history.
                yield source == null || source.file().equals(release.file());
            }
            case PROMOTION ->
                items.equals(before.canaries.get(release.source()))
                        || (release.revision() <= thirdLevelRevision
                                && items.equals(before.firstCanaries.get(release.source())));
            case REMOVAL -> reader.current(release.namespace()).equals(CurrentReleases.NONE);
        };
        Checks.require(isAllowed, () -> "must not be released after " + current + ": " + release);
    }

    private boolean isAllowed(Seen before, Release release) {
        long current = before.current.release();
        return switch (sender(release.file())) {
            case ConfigOperation.Publish publish ->
                !sentId(release.file()).startsWith(ConfigUsers.REFUSED)
                        && before.settings.approvals() == 0
                        && (publish.ifRelease() == ConfigOperation.ANY || publish.ifRelease() == current);
            case ConfigOperation.SaveDraft save -> {
                var draft = before.draft;
                yield draft != null
                        && draft.file().equals(save.file())
                        && save.base() == current
                        && draft.isApproved(before.settings.approvals())
                        && requests.isReleasedUntil(draft, release.note().millis());
            }
            case null, default -> false;
        };
    }

    private void checkClient(
            long revision,
            NamespaceId id,
            ConfigClient client,
            ClientView before,
            ClientView after,
            List<KeyEvent> events) {
        var expected = expected(id, client);
        Checks.require(
                after.items.equals(expected),
                () -> client + " gets " + after.items + " of " + id + " and not " + expected);
        if (after.items.equals(before.items)) {
            return;
        }
        Checks.require(
                !after.version.equals(before.version),
                () -> "another file has the version " + after.version + " of the one before");
        Checks.require(
                after.revision == revision
                        && events.stream()
                                .anyMatch(event -> before.changes.stream()
                                        .anyMatch(range ->
                                                range.contains(event.pair().key()))),
                () -> client + " is not notified of revision " + revision + " of " + id);
    }

    /// Returns the items that a client must receive, according to a simple model.
    private SortedMap<String, String> expected(NamespaceId id, ConfigClient client) {
        var items = new TreeMap<String, String>();
        var parent = reader.settings(id).parent();
        if (parent != null) {
            items.putAll(own(parent.inCluster(id.cluster()), client));
        }
        items.putAll(own(id, client));
        return items;
    }

    private SortedMap<String, String> own(NamespaceId id, ConfigClient client) {
        for (NamespaceId each : List.of(id, id.inCluster(NamespaceId.DEFAULT))) {
            var current = reader.current(each);
            for (Canary canary : current.canaries()) {
                if (client.equals(ConfigUsers.TESTER) && !canary.isHalted()) {
                    return ofCanary(each, canary, current.release());
                }
            }
            if (current.release() != 0) {
                return ofRelease(each, current.release());
            }
        }
        return new TreeMap<>();
    }

    private SortedMap<String, String> ofRelease(NamespaceId id, long release) {
        return items(Objects.requireNonNull(reader.release(id, release)).file());
    }

    /// Returns the items that the clients of a canary must receive: the current release plus the
    /// canary's changes.
    private SortedMap<String, String> ofCanary(NamespaceId id, Canary canary, long current) {
        var changed = ofRelease(id, canary.release());
        if (current == 0) {
            return changed;
        }
        // If the canary began before the first release, all of its items are changes.
        SortedMap<String, String> base = canary.base() == 0 ? new TreeMap<>() : ofRelease(id, canary.base());
        var items = ofRelease(id, current);
        var names = new TreeSet<>(base.keySet());
        names.addAll(changed.keySet());
        for (String name : names) {
            String value = changed.get(name);
            if (value == null) {
                items.remove(name);
            } else if (!value.equals(base.get(name))) {
                items.put(name, value);
            }
        }
        return items;
    }

    private void checkEffect(long revision, ConfigOperation operation) {
        checked++;
        boolean isDone = switch (operation) {
            case ConfigOperation.Publish(var id, var file, var _, var _) -> isReleased(id, revision, file);
            case ConfigOperation.RollBack(var id, var _, var _) ->
                reader.current(id).release() == revision && kind(id, revision) == ReleaseKind.ROLLBACK;
            case ConfigOperation.Remove(var id, var _) -> reader.current(id).equals(CurrentReleases.NONE);
            case ConfigOperation.SaveDraft(var id, var file, var _, var _) -> {
                var draft = reader.draft(id);
                yield draft != null
                        && draft.revision() == revision
                        && draft.file().equals(file);
            }
            case ConfigOperation.ReleaseDraft(var id, var _, var atMillis, var _) -> {
                var draft = reader.draft(id);
                yield draft == null
                        ? reader.current(id).release() == revision
                        : draft.schedule() != null && draft.schedule().atMillis() == atMillis;
            }
            case ConfigOperation.StartCanary start -> {
                var canary = reader.current(start.namespace()).canary(start.name());
                yield canary != null && canary.release() == revision;
            }
            case ConfigOperation.EndCanary(var id, var name, var _) ->
                reader.current(id).canary(name) == null;
            case ConfigOperation.PutSettings(var id, var settings, var _) ->
                reader.settings(id).equals(settings);
            case ConfigOperation.Report(var id, var client, var release, var status, var _, var _) ->
                reader.reports(id).stream()
                        .anyMatch(each ->
                                each.client().equals(client) && each.release() == release && each.status() == status);
            case ConfigOperation.PutDataKey(var id, var key, var _) ->
                reader.dataKeys(id).contains(key);
            default -> true;
        };
        Checks.require(isDone, () -> "was confirmed at revision " + revision + " and has no effect: " + operation);
    }

    private boolean isReleased(NamespaceId id, long revision, NamespaceFile file) {
        var release = reader.release(id, revision);
        return reader.current(id).release() == revision
                && release != null
                && release.file().equals(file);
    }

    private @Nullable ReleaseKind kind(NamespaceId id, long revision) {
        var release = reader.release(id, revision);
        return release == null ? null : release.kind();
    }
}
