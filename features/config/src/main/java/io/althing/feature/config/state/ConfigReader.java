package io.althing.feature.config.state;

import static io.althing.feature.config.state.ConfigTables.CURRENT;
import static io.althing.feature.config.state.ConfigTables.DATA_KEYS;
import static io.althing.feature.config.state.ConfigTables.DRAFTS;
import static io.althing.feature.config.state.ConfigTables.DUE_CANARIES;
import static io.althing.feature.config.state.ConfigTables.DUE_DRAFTS;
import static io.althing.feature.config.state.ConfigTables.PUBLIC_OWNERS;
import static io.althing.feature.config.state.ConfigTables.RELEASES;
import static io.althing.feature.config.state.ConfigTables.REPORTS;
import static io.althing.feature.config.state.ConfigTables.SETTINGS;

import io.althing.feature.config.state.ConfigTables.PublicName;
import io.althing.feature.config.state.ConfigTables.ReleaseKey;
import io.althing.feature.config.state.model.Canary;
import io.althing.feature.config.state.model.ClientReport;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.CurrentReleases;
import io.althing.feature.config.state.model.DataKey;
import io.althing.feature.config.state.model.Draft;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.NamespaceSettings;
import io.althing.feature.config.state.model.Release;
import io.althing.platform.state.Page;
import io.althing.platform.state.Row;
import io.althing.platform.state.Timer;
import io.althing.store.data.KeyRange;
import io.althing.store.data.Limit;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the configuration in one state of the store. Checks no permissions: see
/// [ConfigPermission].
public final class ConfigReader {
    private static final int ALL = Integer.MAX_VALUE;

    /// How far a namespace inherits. Namespaces beyond, and those that inherit from themselves, are
    /// ignored.
    @Limit(of = "levels of inheritance", beyond = "further parents are not read")
    private static final int LEVELS_MAX = 8;

    private static final int NAMES = 5;

    private final KeyspaceView keys;

    public ConfigReader(KeyspaceView keys) {
        this.keys = keys;
    }

    /// Returns the revision of the state that this reads.
    public long storeRevision() {
        return keys.revision();
    }

    /// Charges what a caller computes with the results to the budget of this read.
    public void charge(long steps) {
        keys.budget().step(steps);
    }

    /// What a client gets: from the cluster that it names, else from that of its zone, else from
    /// the default cluster. A canary counts before the release for all clients. Properties inherit
    /// single items from the parent of the namespace, or from a public namespace of the same name;
    /// other files are inherited as a whole. Null if there is no file.
    public @Nullable EffectiveConfig read(NamespaceId namespace, ConfigClient client) {
        return read(lookup(namespace, client.zone()), client);
    }

    /// Uses a lookup for the zone of the client that was made at this [#storeRevision].
    public @Nullable EffectiveConfig read(ConfigLookup lookup, ConfigClient client) {
        var sources = new ArrayList<Release>();
        var version = new StringJoiner("+");
        for (NamespaceId level : lookup.levels()) {
            var source = source(level, client, version);
            if (source == null) {
                continue;
            }
            sources.add(source);
            if (source.file().format() != FileFormat.PROPERTIES) {
                break;
            }
        }
        if (sources.isEmpty()) {
            return null;
        }
        // Other files are inherited only as a whole.
        if (sources.size() > 1 && sources.getLast().file().format() != FileFormat.PROPERTIES) {
            sources.removeLast();
        }
        return new EffectiveConfig(sources, version.toString(), lookup.revision());
    }

    private @Nullable Release source(NamespaceId level, ConfigClient client, StringJoiner version) {
        for (NamespaceId each : clusters(level, client.zone())) {
            var current = current(each);
            for (Canary canary : current.canaries()) {
                var release = !canary.isHalted() && canary.rule().matches(client, each)
                        ? canaryRelease(each, canary, current.release())
                        : null;
                if (release != null) {
                    version.add(version(each, canary.release()) + "." + Long.toHexString(current.release()));
                    return release;
                }
            }
            if (current.release() != 0) {
                version.add(version(each, current.release()));
                return existing(each, current.release());
            }
        }
        return null;
    }

    /// Releases of one request have the same revision, so that alone does not identify the file.
    private static String version(NamespaceId id, long release) {
        return Long.toHexString(release) + "-" + Integer.toHexString(id.path().hashCode());
    }

    /// The release of a canary with the file that its clients get: for properties, the differences
    /// between the canary and its base, applied to the current release. Null if that is longer
    /// than a file can be: the canary has no effect then.
    @Nullable
    Release canaryRelease(NamespaceId namespace, Canary canary, long current) {
        var release = existing(namespace, canary.release());
        if (canary.base() == current || canary.base() == 0 || current == 0) {
            return release;
        }
        var base = existing(namespace, canary.base()).file();
        var main = existing(namespace, current).file();
        boolean hasItems = release.file().format() == FileFormat.PROPERTIES
                && base.format() == FileFormat.PROPERTIES
                && main.format() == FileFormat.PROPERTIES;
        if (!hasItems) {
            return release;
        }
        keys.budget()
                .step((long) base.text().length()
                        + release.file().text().length()
                        + main.text().length());
        String text = PropertiesText.rebase(base.text(), release.file().text(), main.text());
        return text.length() > NamespaceFile.TEXT_LENGTH_MAX ? null : release.withFile(main.withText(text));
    }

    /// The revision of the last change that may concern this client, whether or not its file is
    /// another one. It only grows. 0 if there never was anything.
    public long revision(NamespaceId namespace, ConfigClient client) {
        return lookup(namespace, client.zone()).revision();
    }

    /// The ranges to watch for changes of [#read]. Take them anew after each change: with another
    /// parent they are others.
    public List<KeyRange> changes(NamespaceId namespace, ConfigClient client) {
        return lookup(namespace, client.zone()).changes();
    }

    /// Returns the part of [#read] that the clients of a zone can share.
    public ConfigLookup lookup(NamespaceId namespace, String zone) {
        var levels = levels(namespace);
        var changes = new LinkedHashSet<KeyRange>();
        long revision = 0;
        for (NamespaceId level : levels) {
            for (NamespaceId each : clusters(level, zone)) {
                changes.add(KeyRange.single(CURRENT.bytesOf(each)));
                revision = Math.max(revision, revision(CURRENT.row(keys, each)));
            }
            changes.add(KeyRange.single(PUBLIC_OWNERS.bytesOf(PublicName.of(level))));
            revision = Math.max(revision, revision(PUBLIC_OWNERS.row(keys, PublicName.of(level))));
        }
        return new ConfigLookup(levels, List.copyOf(changes), revision);
    }

    /// Returns the namespace and those that it inherits from, the nearest first.
    private List<NamespaceId> levels(NamespaceId namespace) {
        var levels = new ArrayList<NamespaceId>();
        NamespaceId next = namespace;
        while (next != null && levels.size() < LEVELS_MAX && !levels.contains(next)) {
            levels.add(next);
            next = parent(next);
        }
        return levels;
    }

    private @Nullable NamespaceId parent(NamespaceId id) {
        var parent = settings(id).parent();
        if (parent != null) {
            return parent.inCluster(id.cluster());
        }
        String owner = publicOwner(id);
        return owner.isEmpty() || owner.equals(id.application())
                ? null
                : new NamespaceId(id.organisation(), owner, id.environment(), id.cluster(), id.name());
    }

    /// Returns the application that has the public namespace of this name; empty if there is none.
    public String publicOwner(NamespaceId namespace) {
        return Objects.requireNonNullElse(PUBLIC_OWNERS.get(keys, PublicName.of(namespace)), "");
    }

    /// Returns the same namespace in the clusters in which a client looks for it, in order.
    private static List<NamespaceId> clusters(NamespaceId id, String zone) {
        var clusters = new LinkedHashSet<String>();
        clusters.add(id.cluster());
        if (NamespaceId.isName(zone)) {
            clusters.add(zone);
        }
        clusters.add(NamespaceId.DEFAULT);
        return clusters.stream().map(id::inCluster).toList();
    }

    /// Returns which releases clients get from this namespace alone.
    public CurrentReleases current(NamespaceId namespace) {
        return Objects.requireNonNullElse(CURRENT.get(keys, namespace), CurrentReleases.NONE);
    }

    public @Nullable Release release(NamespaceId namespace, long revision) {
        return RELEASES.get(keys, ReleaseKey.of(namespace, revision));
    }

    private Release existing(NamespaceId namespace, long revision) {
        return Objects.requireNonNull(release(namespace, revision), "a release in use is kept");
    }

    /// Returns releases of a namespace, the newest first, canaries included.
    ///
    /// @param before only older ones; `Long.MAX_VALUE` for all
    public List<Release> history(NamespaceId namespace, long before, int limit) {
        return RELEASES.where(namespace).after(ReleaseKey.of(namespace, before)).values(keys, limit);
    }

    public @Nullable Draft draft(NamespaceId namespace) {
        return DRAFTS.get(keys, namespace);
    }

    public NamespaceSettings settings(NamespaceId namespace) {
        return Objects.requireNonNullElse(
                SETTINGS.get(keys, namespace.inCluster(NamespaceId.DEFAULT)), NamespaceSettings.DEFAULT);
    }

    /// Returns the revision of the last change of [#settings]; 0 if they were never set.
    public long settingsRevision(NamespaceId namespace) {
        return revision(SETTINGS.row(keys, namespace.inCluster(NamespaceId.DEFAULT)));
    }

    static long revision(@Nullable Row<?, ?> row) {
        return row == null ? 0 : row.modRevision();
    }

    /// Returns which releases the clients of a namespace have, by id of the client.
    public List<ClientReport> reports(NamespaceId namespace) {
        return REPORTS.where(namespace).values(keys, ALL);
    }

    public int reportCount(NamespaceId namespace) {
        return REPORTS.where(namespace).count(keys);
    }

    /// Returns the keys for secrets of a namespace, by number.
    public List<DataKey> dataKeys(NamespaceId namespace) {
        return DATA_KEYS.where(namespace.inCluster(NamespaceId.DEFAULT)).values(keys, ALL);
    }

    /// Returns namespaces that have keys for secrets, in order and in the default cluster.
    ///
    /// @param after only those behind this one; null for the first ones
    public List<NamespaceId> namespacesWithDataKeys(@Nullable NamespaceId after, int limit) {
        var rest = after == null ? DATA_KEYS.all() : DATA_KEYS.all().after(after);
        return rest.scan(keys)
                .map(row -> row.key().namespace())
                .distinct()
                .limit(limit)
                .toList();
    }

    /// Returns all namespaces whose first names are these, in order, with or without a release.
    ///
    /// @param names none for all; else the organisation, the application, the environment and so on
    public List<NamespaceId> namespaces(List<String> names) {
        return CURRENT.where(names.toArray()).keys(keys, ALL);
    }

    /// Returns the paths of all [#namespaces], and reads only as far as the stream is consumed.
    public Stream<String> paths() {
        return CURRENT.all().scan(keys).map(row -> row.key().path());
    }

    /// Returns a page of those [#namespaces] that a caller may read.
    ///
    /// @param token of the last page; empty for the first one
    public Page<NamespaceId, CurrentReleases> page(
            List<String> names, String token, int limit, Predicate<NamespaceId> mayRead) {
        return names.size() > NAMES
                ? new Page<>(List.of(), "")
                : CURRENT.where(names.toArray())
                        .afterToken(keys, token)
                        .page(keys, limit, row -> mayRead.test(row.key()));
    }

    /// Returns a search for names in any case, for one thread.
    public NameSpelling spelling() {
        return new NameSpelling(keys);
    }

    /// Returns the revision of a request that was applied; 0 if it was not, or long ago.
    ///
    /// @param number see [ConfigRequest#number]
    public long appliedRevision(long number) {
        return AppliedRequests.revision(keys, number);
    }

    /// Counts the entries of each kind, which costs little.
    public ConfigTotals totals() {
        return new ConfigTotals(
                CURRENT.all().count(keys),
                DRAFTS.all().count(keys),
                DUE_DRAFTS.all().count(keys) + DUE_CANARIES.all().count(keys),
                REPORTS.all().count(keys));
    }

    /// Returns when [ConfigOperation.RunDue] has something to do next, in milliseconds since 1970;
    /// `Long.MAX_VALUE` for never.
    public long nextDueMillis() {
        return Math.min(Timer.nextMillis(DUE_DRAFTS, keys), Timer.nextMillis(DUE_CANARIES, keys));
    }

    /// Returns the ranges to watch for changes of [#nextDueMillis].
    public static List<KeyRange> changesOfDue() {
        return List.of(DUE_DRAFTS.all().range(), DUE_CANARIES.all().range());
    }
}
