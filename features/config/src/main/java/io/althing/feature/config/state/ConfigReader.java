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
import io.althing.store.auth.Team;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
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

/// Reads the configuration from one state of the store. It does not check permissions: see
/// [ConfigPermission].
public final class ConfigReader {
    private static final int ALL = Integer.MAX_VALUE;

    /// The maximum length of a chain of inheritance, including the namespace itself. Further
    /// parents are ignored, and a cycle ends the chain.
    @Limit(of = "levels of inheritance", per = Limit.Per.OWNER, beyond = "further parents are not read")
    private static final int LEVELS_MAX = 8;

    private static final int NAMES = 5;

    private final KeyspaceView keys;

    public ConfigReader(KeyspaceView keys) {
        this.keys = keys;
    }

    /// Returns the revision of the state that this reader reads.
    public long storeRevision() {
        return keys.revision();
    }

    /// Charges work that the caller does with the results to the work budget of this read.
    public void charge(long steps) {
        keys.budget().step(steps);
    }

    /// Returns the configuration that a client receives for a namespace, or null if there is no
    /// file.
    ///
    /// - The file comes from the first of these clusters that has one: the cluster in `namespace`,
    ///   the cluster named like the client's zone, and the default cluster.
    /// - Within a cluster, a canary that matches the client is preferred to the release for all
    ///   clients.
    /// - A namespace inherits from its parent or, if it has none, from a public namespace with the
    ///   same name. Properties files inherit single items. Other files are inherited only as a
    ///   whole, by a namespace that has no file.
    public @Nullable EffectiveConfig read(NamespaceId namespace, ConfigClient client) {
        return read(lookup(namespace, client.zone()), client);
    }

    /// Returns the configuration that a client receives, using an existing lookup. The lookup must
    /// have been made for the client's zone at this reader's [#storeRevision].
    public @Nullable EffectiveConfig read(ConfigLookup lookup, ConfigClient client) {
        return read(lookup, client, false);
    }

    /// Does the same for a client that merges the items of files in every format, as Apollo's does.
    /// An empty file may have no item, so the sources also include the file that it would hide.
    public @Nullable EffectiveConfig readAsItems(ConfigLookup lookup, ConfigClient client) {
        return read(lookup, client, true);
    }

    private @Nullable EffectiveConfig read(ConfigLookup lookup, ConfigClient client, boolean doesEmptyInherit) {
        var sources = new ArrayList<Release>();
        var version = new StringJoiner("+");
        for (NamespaceId level : lookup.levels()) {
            var source = source(level, client, version);
            if (source == null) {
                continue;
            }
            sources.add(source);
            boolean isEmptyOverride = doesEmptyInherit
                    && sources.size() == 1
                    && source.file().text().isEmpty();
            if (source.file().format() != FileFormat.PROPERTIES && !isEmptyOverride) {
                break;
            }
        }
        if (sources.isEmpty()) {
            return null;
        }
        // A file that is not a properties file is inherited only as a whole. So it is ignored if a nearer namespace
        // has items.
        if (sources.getFirst().file().format() == FileFormat.PROPERTIES
                && sources.getLast().file().format() != FileFormat.PROPERTIES) {
            sources.removeLast();
        }
        return new EffectiveConfig(sources, version.toString(), lookup.revision());
    }

    /// Returns whether a canary may give some clients of a zone another file than the others.
    public boolean hasCanaries(ConfigLookup lookup, String zone) {
        return lookup.levels().stream()
                .flatMap(level -> clusters(level, zone).stream())
                .anyMatch(each -> !current(each).canaries().isEmpty());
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

    /// Returns a text that identifies a release. It includes a hash of the namespace, because all
    /// releases of one request have the same revision.
    private static String version(NamespaceId id, long release) {
        return Long.toHexString(release) + "-" + Integer.toHexString(id.path().hashCode());
    }

    /// Returns the release of a canary with the file that its clients receive. For properties, that
    /// file is the current release plus the differences between the canary and its base, unless the
    /// canary [is whole][#isWhole]. Returns null if this file would exceed the length limit; the
    /// canary then has no effect.
    @Nullable
    Release canaryRelease(NamespaceId namespace, Canary canary, long current) {
        var release = existing(namespace, canary.release());
        // Below feature level 3, a canary from before the first release hides all later releases.
        boolean hides = canary.base() == 0 && keys.featureLevel() < FeatureLevel.THIRD;
        if (canary.base() == current || hides || current == 0 || isWhole(release.file(), canary.name())) {
            return release;
        }
        var base = canary.base() == 0
                ? release.file().withText("")
                : existing(namespace, canary.base()).file();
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

    /// Returns whether a canary's file replaces the current release as a whole. Members of earlier
    /// versions ignore the file's label, so it counts only from feature level 3 on.
    boolean isWhole(NamespaceFile file, String canary) {
        return file.isWholeFor(canary) && keys.featureLevel() >= FeatureLevel.THIRD;
    }

    /// Returns the revision of the latest change that may affect this client, even if the client's
    /// file stayed the same. The revision never decreases. It is 0 if there never was such a
    /// change, and no namespace was ever deleted.
    public long revision(NamespaceId namespace, ConfigClient client) {
        return lookup(namespace, client.zone()).revision();
    }

    /// Returns the ranges to watch for changes of the result of [#read]. Call this again after each
    /// change, because the ranges change when the namespace gets another parent.
    public List<KeyRange> changes(NamespaceId namespace, ConfigClient client) {
        return lookup(namespace, client.zone()).changes();
    }

    /// Computes the part of [#read] that is the same for all clients of a zone.
    public ConfigLookup lookup(NamespaceId namespace, String zone) {
        var levels = levels(namespace);
        var changes = new LinkedHashSet<KeyRange>();
        long revision = deleted().revision();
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

    /// Returns the namespace followed by the namespaces that it inherits from, the nearest first.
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

    /// Returns the application that owns the public namespace with the same organisation,
    /// environment and name, or the empty string if there is none.
    public String publicOwner(NamespaceId namespace) {
        return Objects.requireNonNullElse(PUBLIC_OWNERS.get(keys, PublicName.of(namespace)), "");
    }

    /// Returns the namespace in each cluster in which a client looks for it, in the order of
    /// preference.
    public static List<NamespaceId> clusters(NamespaceId id, String zone) {
        var clusters = new LinkedHashSet<String>();
        clusters.add(id.cluster());
        if (NamespaceId.isName(zone)) {
            clusters.add(zone);
        }
        clusters.add(NamespaceId.DEFAULT);
        return clusters.stream().map(id::inCluster).toList();
    }

    /// Returns the current release and the canaries of exactly this namespace, without inheritance
    /// or other clusters.
    public CurrentReleases current(NamespaceId namespace) {
        return Objects.requireNonNullElse(CURRENT.get(keys, namespace), CurrentReleases.NONE);
    }

    public @Nullable Release release(NamespaceId namespace, long revision) {
        return RELEASES.get(keys, ReleaseKey.of(namespace, revision));
    }

    private Release existing(NamespaceId namespace, long revision) {
        return Objects.requireNonNull(release(namespace, revision), "a release in use is kept");
    }

    /// Returns at most `limit` releases of a namespace, the newest first. Canaries are included.
    ///
    /// @param before only releases with a lower revision are returned; `Long.MAX_VALUE` for all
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

    /// Returns the reports of a namespace's clients, ordered by client id.
    public List<ClientReport> reports(NamespaceId namespace) {
        return REPORTS.where(namespace).values(keys, ALL);
    }

    public int reportCount(NamespaceId namespace) {
        return REPORTS.where(namespace).count(keys);
    }

    /// Returns the data keys that encrypt a namespace's secrets, ordered by number.
    public List<DataKey> dataKeys(NamespaceId namespace) {
        return DATA_KEYS.where(namespace.inCluster(NamespaceId.DEFAULT)).values(keys, ALL);
    }

    /// Returns the number for the first data key of a namespace.
    public long firstDataKeyNumber() {
        return deleted().keyNumber() + 1;
    }

    ConfigTables.Deleted deleted() {
        return Objects.requireNonNullElse(ConfigTables.DELETED.get(keys, 0), ConfigTables.Deleted.NONE);
    }

    /// Returns the first `limit` data keys of all namespaces.
    public List<DataKey> firstDataKeys(int limit) {
        return DATA_KEYS.all().values(keys, limit);
    }

    /// Returns at most `limit` namespaces that have data keys, in order. Each is given with the
    /// default cluster, for which its keys are stored.
    ///
    /// @param after only namespaces after this one are returned; null to start at the beginning
    public List<NamespaceId> namespacesWithDataKeys(@Nullable NamespaceId after, int limit) {
        var rest = after == null ? DATA_KEYS.all() : DATA_KEYS.all().after(after);
        return rest.scan(keys)
                .map(row -> row.key().namespace())
                .distinct()
                .limit(limit)
                .toList();
    }

    /// Returns all namespaces whose paths begin with these names, in order, whether or not they
    /// have a release.
    ///
    /// @param names the organisation, then the application, the environment and so on; empty for
    ///     all namespaces
    public List<NamespaceId> namespaces(List<String> names) {
        return CURRENT.where(names.toArray()).keys(keys, ALL);
    }

    /// Returns the paths of all namespaces as a lazy stream.
    public Stream<String> paths() {
        return CURRENT.all().scan(keys).map(row -> row.key().path());
    }

    /// Returns one page of the [#namespaces] that the caller may read.
    ///
    /// @param token the token of the previous page; empty for the first page
    public Page<NamespaceId, CurrentReleases> page(
            List<String> names, String token, int limit, Predicate<NamespaceId> mayRead) {
        return page(names, token, limit, mayRead, _ -> true);
    }

    /// Returns one page of the [#namespaces] that the caller may read and that match a filter.
    public Page<NamespaceId, CurrentReleases> page(
            List<String> names,
            String token,
            int limit,
            Predicate<NamespaceId> mayRead,
            Predicate<NamespaceId> matches) {
        return names.size() > NAMES
                ? new Page<>(List.of(), "")
                : CURRENT.where(names.toArray())
                        .afterToken(keys, token)
                        .page(keys, limit, row -> mayRead.test(row.key()), row -> matches.test(row.key()));
    }

    /// Returns an object that looks up names without regard to case. It is not thread-safe.
    public NameSpelling spelling() {
        return new NameSpelling(keys);
    }

    /// Returns the revision at which a request was applied, or 0 if it was not applied or is no
    /// longer remembered.
    ///
    /// @param number the request's [ConfigRequest#number]
    public long appliedRevision(@Nullable Team team, long number) {
        return AppliedRequests.find(keys, team, number) instanceof AppliedRequests.Applied applied
                ? applied.revision()
                : 0;
    }

    /// Returns the number of entries of each kind. This is cheap even if there are many.
    public ConfigTotals totals() {
        return new ConfigTotals(
                CURRENT.all().count(keys),
                DRAFTS.all().count(keys),
                DUE_DRAFTS.all().count(keys) + DUE_CANARIES.all().count(keys),
                REPORTS.all().count(keys));
    }

    /// Returns the time of the next scheduled release or promotion, in milliseconds since 1970, or
    /// `Long.MAX_VALUE` if none is scheduled. [ConfigOperation.RunDue] must be sent at that time.
    public long nextDueMillis() {
        return Math.min(
                keys.time().expectedAt(Timer.nextMillis(DUE_DRAFTS, keys)), Timer.nextMillis(DUE_CANARIES, keys));
    }

    /// Returns when [ConfigOperation.DeleteEmpty] has work, or `Long.MAX_VALUE` for never.
    public long nextDeletionMillis(long emptyMillis) {
        var first = ConfigTables.EMPTY_ORDER.all().first(keys);
        return first == null ? Long.MAX_VALUE : keys.time().endOf(first.key().sinceMillis(), emptyMillis);
    }

    /// Returns the date at which a canary is promoted, or 0 for never.
    public long promotionDateMillis(Canary canary) {
        return keys.time().dateOf(canary.promoteAtMillis());
    }

    /// Returns the ranges to watch for changes of [#nextDueMillis] and [#nextDeletionMillis].
    public static List<KeyRange> changesOfDue() {
        return List.of(
                DUE_DRAFTS.all().range(),
                DUE_CANARIES.all().range(),
                ConfigTables.EMPTY_ORDER.all().range());
    }

    /// Decodes a stored row of the table of releases.
    public static Release releaseOf(KeyValue row) {
        return ConfigTables.RELEASES.rowOf(row).value();
    }

    /// Returns the namespace in the stored key of a release.
    public static NamespaceId namespaceOfRelease(Bytes key) {
        return ConfigTables.RELEASES.keyOf(key).namespace();
    }
}
