package io.althing.feature.config.service.nativeapi;

import com.google.protobuf.ByteString;
import io.althing.api.v1.ConfigFile;
import io.althing.api.v1.MigratedCanary;
import io.althing.api.v1.MigratedConfig;
import io.althing.api.v1.MigrationItem;
import io.althing.api.v1.WriteMigrationItemsRequest;
import io.althing.feature.config.service.secret.Secrets;
import io.althing.feature.config.state.ConfigModule;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigPermission;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.ConfigRequest;
import io.althing.feature.config.state.CopyReader;
import io.althing.feature.config.state.model.NamespaceCopy;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.platform.migration.MigrationScope;
import io.althing.platform.migration.MigrationTarget;
import io.althing.store.StoreView;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The namespaces of the configuration, as the target of a migration from Nacos or Apollo.
///
/// A prefix is `ORGANISATION/ENVIRONMENT/APPLICATION`, and may end after any of these names. The
/// organisation is `default` if it is missing. So is the environment for Apollo, whose database
/// holds only one.
///
/// @param isApollo whether the source is Apollo, which has clusters, drafts and public namespaces
public record NamespacesTarget(String kind, boolean isApollo) implements MigrationTarget {
    public static final NamespacesTarget NACOS = new NamespacesTarget("nacos", false);
    public static final NamespacesTarget APOLLO = new NamespacesTarget("apollo", true);

    /// The names of a prefix. An empty name stands for all.
    private record Part(String organisation, String environment, String application) {}

    private Part part(String prefix) {
        List<String> names = prefix.isEmpty() ? List.of() : List.of(prefix.split("/", -1));
        if (names.size() > 3 || !names.stream().allMatch(NamespaceId::isName)) {
            throw new IllegalArgumentException("the prefix must be ORGANISATION[/ENVIRONMENT[/APPLICATION]]");
        }
        return new Part(
                names.isEmpty() ? NamespaceId.DEFAULT : names.getFirst(),
                names.size() > 1 ? names.get(1) : isApollo ? NamespaceId.DEFAULT : "",
                names.size() > 2 ? names.get(2) : "");
    }

    private boolean includes(String prefix, NamespaceId id) {
        Part part = part(prefix);
        return id.organisation().equals(part.organisation())
                && (part.environment().isEmpty() || id.environment().equals(part.environment()))
                && (part.application().isEmpty() || id.application().equals(part.application()))
                && (isApollo
                        ? !id.cluster().endsWith(NamespaceCopy.BRANCH_SUFFIX)
                        : id.cluster().equals(NamespaceId.DEFAULT));
    }

    /// Returns the namespace of an item; null if the migration has no such namespace.
    private @Nullable NamespaceId namespace(String prefix, ByteString name) {
        String[] names = name.toStringUtf8().split("/", -1);
        if (names.length != 5 || !Stream.of(names).allMatch(NamespaceId::isName)) {
            return null;
        }
        var id = new NamespaceId(names[0], names[1], names[2], names[3], names[4]);
        return includes(prefix, id) ? id : null;
    }

    @Override
    public int keyspace() {
        return ConfigModule.NUMBER;
    }

    /// The keys of permissions begin with the environment. So without one, no range can leave out
    /// the other organisations.
    @Override
    public List<KeyRange> names(StoreView store, String prefix) {
        Part part = part(prefix);
        String application = part.application().isEmpty() ? "" : part.application() + "/";
        String path =
                part.environment().isEmpty() ? "" : part.environment() + "/" + part.organisation() + "/" + application;
        return Stream.of(ConfigPermission.values())
                .map(each -> KeyRange.prefix(Bytes.utf8(each.environmentPrefix() + path)))
                .toList();
    }

    @Override
    public KeyRange rows(String prefix) {
        Part part = part(prefix);
        return CopyReader.rows(
                part.application().isEmpty()
                        ? List.of(part.organisation())
                        : List.of(part.organisation(), part.application()));
    }

    @Override
    public KeyRange changingRows(String prefix) {
        return isApollo ? CopyReader.changingRows() : rows(prefix);
    }

    @Override
    public @Nullable ByteString nameOf(Bytes row, String prefix) {
        return CopyReader.namespaceOf(row) instanceof NamespaceId id && includes(prefix, id)
                ? ByteString.copyFromUtf8(id.path())
                : null;
    }

    @Override
    public MigrationItem read(StoreView store, MigrationScope scope, ByteString name) {
        var item = MigrationItem.newBuilder().setName(name);
        NamespaceId id = namespace(scope.prefix(), name);
        if (id == null) {
            return item.setAbsent(true).build();
        }
        var reader = new ConfigReader(store.keys(ConfigModule.NUMBER));
        NamespaceCopy copy = new CopyReader(reader, isApollo).read(id);
        boolean hasParent =
                id.cluster().equals(NamespaceId.DEFAULT) && reader.settings(id).parent() != null;
        if (copy.isEmpty() && !hasParent) {
            return item.setAbsent(true).build();
        }
        MigratedConfig.Builder config = message(copy);
        if (hasParent) {
            config.setObstacle("inherits from a parent");
        } else if (hasSecret(copy)) {
            config.setObstacle("has an encrypted secret");
        }
        return item.setConfig(config).build();
    }

    private static boolean hasSecret(NamespaceCopy copy) {
        return Stream.concat(
                        Stream.of(copy.release(), copy.draft(), copy.branch()).filter(Objects::nonNull),
                        copy.canaries().stream().map(NamespaceCopy.CopiedCanary::file))
                .anyMatch(file -> Secrets.hasEncrypted(file.text()));
    }

    private static MigratedConfig.Builder message(NamespaceCopy copy) {
        var config = MigratedConfig.newBuilder().setPublic(copy.isPublic());
        if (copy.release() instanceof NamespaceFile file) {
            config.setRelease(ConfigMessages.message(file, true));
        }
        if (copy.draft() instanceof NamespaceFile file) {
            config.setDraft(ConfigMessages.message(file, true));
        }
        if (copy.branch() instanceof NamespaceFile file) {
            config.setBranch(ConfigMessages.message(file, true));
        }
        copy.canaries()
                .forEach(canary -> config.addCanaries(MigratedCanary.newBuilder()
                        .setName(canary.name())
                        .setFile(ConfigMessages.message(canary.file(), true))
                        .setRule(ConfigMessages.RULE_MESSAGE.apply(canary.rule()))));
        return config;
    }

    @Override
    public Command write(MigrationScope scope, WriteMigrationItemsRequest request) {
        List<NamespaceCopy> copies = new ArrayList<>();
        // Configuration has no stand-ins, so there is nothing to release.
        for (MigrationItem item : request.getRelease() ? List.<MigrationItem>of() : request.getItemsList()) {
            NamespaceId id = namespace(scope.prefix(), item.getName());
            if (id != null) {
                copies.add(copy(id, item.getAbsent() ? MigratedConfig.getDefaultInstance() : item.getConfig()));
            } else if (!item.getAbsent()) {
                throw refused(item.getName().toStringUtf8(), "has no valid name below the prefix of the migration");
            }
        }
        var operation = new ConfigOperation.CopyNamespaces(copies, isApollo);
        return ConfigModule.MACHINE.command(new ConfigRequest("", "copied from " + kind, 0, List.of(operation)));
    }

    private IllegalArgumentException refused(String name, String obstacle) {
        return new IllegalArgumentException(name + " " + obstacle + ": change or delete it in " + kind);
    }

    private NamespaceCopy copy(NamespaceId id, MigratedConfig config) {
        if (!config.getObstacle().isEmpty()) {
            throw refused(id.path(), config.getObstacle());
        }
        var copy = new NamespaceCopy(
                id,
                file(config.hasRelease(), config.getRelease()),
                config.getCanariesList().stream()
                        .map(each -> new NamespaceCopy.CopiedCanary(
                                each.getName(),
                                ConfigMessages.file(each.getFile()),
                                ConfigMessages.RULE.apply(each.getRule())))
                        .toList(),
                file(config.hasDraft(), config.getDraft()),
                file(config.hasBranch(), config.getBranch()),
                config.getPublic(),
                config.getReason().isEmpty() ? "copied from " + kind : config.getReason());
        if (hasSecret(copy)) {
            throw refused(id.path(), "has a text that looks like an encrypted secret, which clients could not read");
        }
        return copy;
    }

    private static @Nullable NamespaceFile file(boolean exists, ConfigFile file) {
        return exists ? ConfigMessages.file(file) : null;
    }

    @Override
    public List<ByteString> deferred(CommandResult result) {
        return result instanceof CommandResult.ModuleResult module
                        && module.response() instanceof NamespaceCopy.Deferred(var namespaces)
                ? namespaces.stream()
                        .map(id -> ByteString.copyFromUtf8(id.path()))
                        .toList()
                : List.of();
    }

    @Override
    public int standIns(StoreView store, long lease) {
        return 0;
    }
}
