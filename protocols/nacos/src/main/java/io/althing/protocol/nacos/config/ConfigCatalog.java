package io.althing.protocol.nacos.config;

import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigPermission;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.model.ClientReport;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.Release;
import io.althing.feature.config.state.model.ReleaseKind;
import io.althing.platform.error.ErrorKind;
import io.althing.protocol.nacos.wire.Messages;
import io.althing.store.auth.Caller;
import io.althing.store.data.Limit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Lists configuration files, their histories and tenants in Nacos' terms. A tenant is a Nacos
/// namespace. The lists omit files that the caller may not read, and secrets stay encrypted.
public record ConfigCatalog(NacosConfigs configs) {
    @Limit(of = "files of one page or export, as JSON", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    private static final int JSON_BYTES_MAX = 16 << 20;

    /// The reserved group of the file that stores the name and description of a tenant. It cannot
    /// collide with a real group, because Nacos allows no `@` in groups.
    private static final String TENANT_GROUP = "@nacos";

    private static final String DESCRIPTION = "description";

    /// One page of a list.
    ///
    /// @param total the number of items on all pages together
    public record Part<T>(int total, List<T> items) {}

    /// An entry in the history of a file, in the form that Nacos uses.
    ///
    /// @param operation `I` if the file was created, `U` if it was changed, `D` if it was removed
    /// @param file the content before the change; for `I`, the new content
    public record Change(Release release, String operation, NamespaceFile file) {}

    /// A Nacos namespace, with the number of files in it.
    ///
    /// @param id the id of the tenant; empty for the public tenant
    public record Tenant(String id, String name, String description, int files) {}

    /// Returns the numeric id of a file in Nacos' API. The id is a 52-bit hash of the path, so that
    /// JavaScript can represent it exactly.
    public static String id(NamespaceId file) {
        return Long.toString(Long.parseLong(NacosConfigFile.md5(file.path()).substring(0, 13), 16));
    }

    /// Returns one page of the current releases of the files that match the filter, sorted by group
    /// and name.
    public CompletableFuture<Part<Release>> search(Caller caller, FileFilter filter, long skipped, int limit) {
        return configs.access().list(caller, reader -> {
            List<NamespaceId> found = readable(reader, caller)
                    .filter(id -> !id.application().equals(TENANT_GROUP))
                    .filter(id -> filter.matches(id) && reader.current(id).release() != 0)
                    .filter(id -> !filter.needsFile() || matches(reader, filter, id))
                    .toList();
            var page = found.stream().skip(skipped).limit(limit).map(id -> current(reader, id));
            return new Part<>(found.size(), bounded(page, Release::file));
        });
    }

    private static boolean matches(ConfigReader reader, FileFilter filter, NamespaceId id) {
        NamespaceFile file = current(reader, id).file();
        reader.charge((long) file.text().length() * filter.content().length() / 64);
        return filter.matches(file);
    }

    /// Describes the current release of each file of a tenant.
    ///
    /// @param summary must not keep the text of the file, because the list has no limit on its size
    public <T> CompletableFuture<List<T>> summaries(Caller caller, String tenant, Function<Release, T> summary) {
        return configs.access()
                .list(
                        caller,
                        reader -> files(reader, caller, tenant)
                                .filter(id -> reader.current(id).release() != 0)
                                .map(id -> summary.apply(current(reader, id)))
                                .toList());
    }

    /// Returns the number of files that the caller may read, in all tenants.
    public CompletableFuture<Long> count(Caller caller) {
        return configs.access()
                .list(
                        caller,
                        reader -> readable(reader, caller)
                                .filter(id -> !id.application().equals(TENANT_GROUP)
                                        && reader.current(id).release() != 0)
                                .count());
    }

    /// Returns the clients of a file at all members, by IP address, with the MD5 sum of the version
    /// that each has last received.
    public CompletableFuture<Map<String, String>> listeners(Caller caller, NamespaceId id) {
        return configs.access().query(caller, ConfigPermission.RELEASES, id, reader -> listeners(reader, id, ""));
    }

    /// Returns the files of the client at an IP address, with the MD5 sum of the version that it
    /// has last received.
    public CompletableFuture<Map<NamespaceId, String>> listenedTo(Caller caller, String ip) {
        return configs.access().list(caller, reader -> {
            Map<NamespaceId, String> sums = new HashMap<>();
            readable(reader, caller).forEach(id -> listeners(reader, id, ip).forEach((_, md5) -> sums.put(id, md5)));
            return sums;
        });
    }

    /// @param ip the only address to return; empty for all addresses
    private static Map<String, String> listeners(ConfigReader reader, NamespaceId id, String ip) {
        Map<Long, String> sumsByRelease = new HashMap<>();
        Map<String, String> sums = new TreeMap<>();
        reader.reports(id).stream()
                .filter(report -> !report.client().ip().isEmpty()
                        && (ip.isEmpty() || report.client().ip().equals(ip)))
                // Of several programs at one address, show the one that is furthest behind.
                .sorted(Comparator.comparingLong(ClientReport::release))
                .forEach(report -> sums.putIfAbsent(
                        report.client().ip(),
                        sumsByRelease.computeIfAbsent(report.release(), _ -> md5(reader, id, report))));
        return sums;
    }

    /// Returns the MD5 sum of the file that a client has received, or an empty string if that
    /// release is no longer stored.
    private static String md5(ConfigReader reader, NamespaceId id, ClientReport report) {
        // Prefer what the client would get now, because a beta release may store only the items that differ.
        var current = reader.read(id, report.client());
        if (current != null && current.release().revision() == report.release()) {
            return NacosConfigFile.md5(current.file().text());
        }
        Release old = reader.release(id, report.release());
        return old == null ? "" : NacosConfigFile.md5(old.file().text());
    }

    private Stream<NamespaceId> files(ConfigReader reader, Caller caller, String tenant) {
        String environment = NacosConfigs.environment(tenant);
        return readable(reader, caller)
                .filter(id -> id.environment().equals(environment)
                        && !id.application().equals(TENANT_GROUP));
    }

    private Stream<NamespaceId> readable(ConfigReader reader, Caller caller) {
        return reader.namespaces(List.of(configs.organisation())).stream()
                .filter(id -> id.cluster().equals(NamespaceId.DEFAULT) && configs.mayRead(caller, id));
    }

    private static Release current(ConfigReader reader, NamespaceId id) {
        Release release = reader.release(id, reader.current(id).release());
        if (release == null) {
            throw ErrorKind.NOT_FOUND.because("config data not exist");
        }
        return release;
    }

    private static <T> List<T> bounded(Stream<T> items, Function<T, NamespaceFile> file) {
        List<T> all = new ArrayList<>();
        long bytes = 0;
        for (var each = items.iterator(); each.hasNext(); ) {
            all.add(each.next());
            // Measure the encoded text, because one character can take up to six bytes in JSON.
            bytes += Messages.json(file.apply(all.getLast()).text()).length;
            if (bytes > JSON_BYTES_MAX) {
                throw new IllegalArgumentException("these files have more than " + JSON_BYTES_MAX
                        + " bytes: ask for a smaller page or for one group, or use `ctl config export`");
            }
        }
        return all;
    }

    /// Returns the current release of a file. The future fails with `NOT_FOUND` if there is no such
    /// file.
    public CompletableFuture<Release> describe(Caller caller, NamespaceId id) {
        return configs.access().query(caller, ConfigPermission.RELEASES, id, reader -> current(reader, id));
    }

    /// Returns one page of the history of a file, newest change first. Canary releases are omitted.
    ///
    /// @param revision the revision of the only change to return, or 0 to return all changes
    public CompletableFuture<Part<Change>> history(
            Caller caller, NamespaceId id, long revision, long skipped, int limit) {
        return configs.access().query(caller, ConfigPermission.RELEASES, id, reader -> {
            List<Long> revisions = new ArrayList<>();
            // Read one release at a time, because files can be large.
            for (Release each = before(reader, id, Long.MAX_VALUE);
                    each != null;
                    each = before(reader, id, each.revision())) {
                if (revision == 0 || revision == each.revision()) {
                    revisions.add(each.revision());
                }
            }
            var page = revisions.stream()
                    .skip(skipped)
                    .limit(limit)
                    .map(each -> change(reader, Objects.requireNonNull(reader.release(id, each))));
            return new Part<>(revisions.size(), bounded(page, Change::file));
        });
    }

    private static @Nullable Release before(ConfigReader reader, NamespaceId id, long revision) {
        List<Release> next = reader.history(id, revision, 1);
        while (!next.isEmpty() && next.getFirst().kind() == ReleaseKind.CANARY) {
            next = reader.history(id, next.getFirst().revision(), 1);
        }
        return next.isEmpty() ? null : next.getFirst();
    }

    private static Change change(ConfigReader reader, Release release) {
        Release earlier = before(reader, release.namespace(), release.revision());
        boolean isNew = earlier == null || earlier.kind() == ReleaseKind.REMOVAL;
        String operation = release.kind() == ReleaseKind.REMOVAL ? "D" : isNew ? "I" : "U";
        return new Change(release, operation, earlier == null || isNew ? release.file() : earlier.file());
    }

    /// Returns the tenants that were created explicitly or that have files, sorted by id.
    public CompletableFuture<SortedMap<String, Tenant>> tenants(Caller caller) {
        return configs.access().list(caller, reader -> {
            Map<String, Integer> counts = new TreeMap<>();
            Map<String, NamespaceFile> described = new TreeMap<>();
            readable(reader, caller)
                    .filter(id -> reader.current(id).release() != 0)
                    .forEach(id -> {
                        boolean isDescription = id.application().equals(TENANT_GROUP);
                        counts.merge(NacosConfigs.tenant(id), isDescription ? 0 : 1, Integer::sum);
                        if (isDescription) {
                            described.put(
                                    NacosConfigs.tenant(id), current(reader, id).file());
                        }
                    });
            SortedMap<String, Tenant> tenants = new TreeMap<>();
            counts.forEach((id, count) -> {
                var file = described.getOrDefault(id, new NamespaceFile(FileFormat.TEXT, id));
                tenants.put(id, new Tenant(id, file.text(), file.labels().getOrDefault(DESCRIPTION, ""), count));
            });
            return tenants;
        });
    }

    /// Stores the display name and the description of a tenant.
    ///
    /// @param isNew if true, the write fails when the tenant already has a name
    public CompletableFuture<?> nameTenant(Caller caller, String id, String name, String description, boolean isNew) {
        var file = new NamespaceFile(FileFormat.TEXT, name, new TreeMap<>(Map.of(DESCRIPTION, description)));
        return configs.access()
                .write(
                        caller,
                        "",
                        new ConfigOperation.Publish(tenantFile(id), file, isNew ? 0 : ConfigOperation.ANY, 0));
    }

    /// Removes the name and description of a tenant. As in Nacos, the files of the tenant are kept.
    public CompletableFuture<?> removeTenant(Caller caller, String id) {
        return configs.remove(caller, tenantFile(id), "", "");
    }

    private NamespaceId tenantFile(String id) {
        return configs.namespace(id, TENANT_GROUP, "namespace");
    }
}
