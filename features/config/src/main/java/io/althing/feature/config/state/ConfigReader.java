package io.althing.feature.config.state;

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
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Reads the configuration in one state of the store: `store().keys(ConfigModule.NUMBER)`. Checks
/// no permissions: see [ConfigPermission].
///
/// To wait for a change, call [#read] and [#storeRevision] on one reader, and watch [#changes] from
/// the next revision on.
///
/// Throws [io.althing.store.module.VersionCompactedException] if the state is outdated: read a
/// later one.
public final class ConfigReader {
    private static final int ALL = Integer.MAX_VALUE;

    /// How far a namespace inherits. Namespaces beyond, and those that inherit from themselves, are
    /// ignored.
    private static final int LEVELS_MAX = 8;

    private final KeyspaceView keys;

    public ConfigReader(KeyspaceView keys) {
        this.keys = keys;
    }

    /// The revision of the state that this reads.
    public long storeRevision() {
        return keys.revision();
    }

    /// What a client gets: from the cluster that it names, else from that of its zone, else from
    /// the default cluster. A canary counts before the release for all clients. Properties inherit
    /// single items from the parent of the namespace, or from a public namespace of the same name;
    /// other files are inherited as a whole. Null if there is no file.
    public @Nullable EffectiveConfig read(NamespaceId namespace, ConfigClient client) {
        return read(lookup(namespace, client.zone()), client);
    }

    /// The same with a lookup for the zone of the client, made at this [#storeRevision].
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

    /// The part of [#read] that the clients of a zone can share.
    public ConfigLookup lookup(NamespaceId namespace, String zone) {
        var levels = levels(namespace);
        var changeKeys = new LinkedHashSet<Bytes>();
        for (NamespaceId level : levels) {
            clusters(level, zone).forEach(each -> changeKeys.add(ConfigKeys.key(ConfigKeys.CURRENT, each)));
            changeKeys.add(ConfigKeys.publicName(level));
        }
        long revision = 0;
        for (Bytes key : changeKeys) {
            revision = Math.max(revision, revision(keys.get(key)));
        }
        return new ConfigLookup(
                levels, changeKeys.stream().map(KeyRange::single).toList(), revision);
    }

    /// The namespace and those that it inherits from, the nearest first.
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

    /// The application that has the public namespace of this name; empty if there is none.
    public String publicOwner(NamespaceId namespace) {
        var owner = keys.get(ConfigKeys.publicName(namespace));
        return owner == null ? "" : owner.value().toString();
    }

    /// The same namespace in the clusters in which a client looks for it, in order.
    private static List<NamespaceId> clusters(NamespaceId id, String zone) {
        var clusters = new LinkedHashSet<String>();
        clusters.add(id.cluster());
        if (NamespaceId.isName(zone)) {
            clusters.add(zone);
        }
        clusters.add(NamespaceId.DEFAULT);
        return clusters.stream().map(id::inCluster).toList();
    }

    /// Which releases clients get from this namespace alone.
    public CurrentReleases current(NamespaceId namespace) {
        var pair = keys.get(ConfigKeys.key(ConfigKeys.CURRENT, namespace));
        return pair == null ? CurrentReleases.NONE : RecordCodec.current(pair);
    }

    public @Nullable Release release(NamespaceId namespace, long revision) {
        var pair = keys.get(ConfigKeys.release(namespace, revision));
        return pair == null ? null : RecordCodec.release(pair);
    }

    private Release existing(NamespaceId namespace, long revision) {
        return Objects.requireNonNull(release(namespace, revision), "a release in use is kept");
    }

    /// Releases of a namespace, the newest first, canaries included.
    ///
    /// @param before only older ones; `Long.MAX_VALUE` for all
    public List<Release> history(NamespaceId namespace, long before, int limit) {
        var all = ConfigKeys.range(ConfigKeys.RELEASE, namespace);
        var range = new KeyRange(ConfigKeys.release(namespace, before - 1), all.to());
        return keys.range(range, limit).stream().map(RecordCodec::release).toList();
    }

    public @Nullable Draft draft(NamespaceId namespace) {
        var pair = keys.get(ConfigKeys.key(ConfigKeys.DRAFT, namespace));
        return pair == null ? null : RecordCodec.draft(pair);
    }

    public NamespaceSettings settings(NamespaceId namespace) {
        var pair = keys.get(ConfigKeys.settings(namespace));
        return pair == null ? NamespaceSettings.DEFAULT : RecordCodec.settings(pair);
    }

    /// The revision of the last change of [#settings]; 0 if they were never set.
    public long settingsRevision(NamespaceId namespace) {
        return revision(keys.get(ConfigKeys.settings(namespace)));
    }

    /// Which releases the clients of a namespace have, by id of the client.
    public List<ClientReport> reports(NamespaceId namespace) {
        return keys.range(ConfigKeys.range(ConfigKeys.REPORT, namespace), ALL).stream()
                .map(RecordCodec::report)
                .toList();
    }

    /// The range to watch for changes of [#reports].
    public static KeyRange changesOfReports(NamespaceId namespace) {
        return ConfigKeys.range(ConfigKeys.REPORT, namespace);
    }

    /// The keys for secrets of a namespace, by number.
    public List<DataKey> dataKeys(NamespaceId namespace) {
        return keys.range(ConfigKeys.dataKeys(namespace), ALL).stream()
                .map(RecordCodec::dataKey)
                .toList();
    }

    /// The revision of the last change of a key; 0 if there is none with this number.
    public long dataKeyRevision(NamespaceId namespace, long number) {
        return revision(keys.get(ConfigKeys.dataKey(namespace, number)));
    }

    /// The namespaces that have keys for secrets, in the default cluster.
    public List<NamespaceId> namespacesWithDataKeys() {
        return keys.rangeWithoutValues(ConfigKeys.range(ConfigKeys.DATA_KEY, List.of()), ALL).stream()
                .map(pair -> ConfigKeys.namespace(pair.key()))
                .distinct()
                .toList();
    }

    private static long revision(@Nullable KeyValue pair) {
        return pair == null ? 0 : pair.modRevision();
    }

    /// All namespaces whose first names are these, in order, with or without a release.
    ///
    /// @param names none for all; else the organisation, the application, the environment and so on
    /// @param after only those behind this one; null for the first ones
    public List<NamespaceId> namespaces(List<String> names, @Nullable NamespaceId after, int limit) {
        var range = ConfigKeys.range(ConfigKeys.CURRENT, names);
        var from = after == null
                ? range.from()
                : KeyRange.single(ConfigKeys.key(ConfigKeys.CURRENT, after)).to();
        return keys.rangeWithoutValues(new KeyRange(Objects.requireNonNull(from), range.to()), limit).stream()
                .map(pair -> ConfigKeys.namespace(pair.key()))
                .toList();
    }

    /// Returns a search for names in any case, for one thread.
    public NameSpelling spelling() {
        return new NameSpelling(keys);
    }

    /// The range to watch for changes of [#namespaces] and of what their clients get.
    public static KeyRange changesOfNamespaces(List<String> names) {
        return ConfigKeys.range(ConfigKeys.CURRENT, names);
    }

    /// The revision of a request that was applied; 0 if it was not, or long ago.
    ///
    /// @param number see [ConfigRequest#number]
    public long appliedRevision(long number) {
        return AppliedRequests.revision(keys, number);
    }

    /// How much there is of everything. Costs little.
    public ConfigTotals totals() {
        return new ConfigTotals(
                keys.count(ConfigKeys.range(ConfigKeys.CURRENT, List.of())),
                keys.count(ConfigKeys.range(ConfigKeys.DRAFT, List.of())),
                keys.count(ConfigKeys.allDue()),
                keys.count(ConfigKeys.range(ConfigKeys.REPORT, List.of())));
    }

    /// When [ConfigOperation.RunDue] has something to do next, in milliseconds since 1970;
    /// `Long.MAX_VALUE` for never.
    public long nextDueMillis() {
        var next = keys.rangeWithoutValues(ConfigKeys.allDue(), 1);
        return next.isEmpty()
                ? Long.MAX_VALUE
                : ConfigKeys.dueMillis(next.getFirst().key());
    }

    /// The range to watch for changes of [#nextDueMillis].
    public static KeyRange changesOfDue() {
        return ConfigKeys.allDue();
    }
}
