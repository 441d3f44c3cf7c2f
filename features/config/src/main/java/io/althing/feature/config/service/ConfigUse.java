package io.althing.feature.config.service;

import io.althing.api.v1.ChangeCanaryRequest;
import io.althing.api.v1.ClientConfig;
import io.althing.api.v1.ConfigHistoryRequest;
import io.althing.api.v1.ConfigNamespace;
import io.althing.api.v1.DescribeNamespaceRequest;
import io.althing.api.v1.EndCanaryRequest;
import io.althing.api.v1.GetConfigRequest;
import io.althing.api.v1.PublishConfigRequest;
import io.althing.api.v1.PutNamespaceSettingsRequest;
import io.althing.api.v1.ReleaseDraftRequest;
import io.althing.api.v1.RemoveConfigRequest;
import io.althing.api.v1.RollbackConfigRequest;
import io.althing.api.v1.SaveDraftRequest;
import io.althing.api.v1.StartCanaryRequest;
import io.althing.feature.config.state.ConfigPermission;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.activity.view.FeatureUse;
import io.althing.platform.activity.view.NameRule;
import io.althing.platform.search.NameSource;
import io.althing.store.data.Bytes;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Describes configuration for the views of who uses what.
public final class ConfigUse implements FeatureUse {
    private static final int PATH_PARTS = 5;

    @Override
    public List<NameRule> rules() {
        return List.of(new NameRule(
                NameKind.CONFIG,
                (scope, path) -> namespace(path) instanceof NamespaceId id
                        && scope.may(ConfigRights.toRead(ConfigPermission.RELEASES, id)),
                (scope, path) -> namespace(path) instanceof NamespaceId id
                        && scope.may(ConfigRights.toWrite(ConfigPermission.RELEASES, id))));
    }

    private static @Nullable NamespaceId namespace(Bytes path) {
        String[] names = NameSource.text(path).split("/", -1);
        return names.length == PATH_PARTS ? new NamespaceId(names[0], names[1], names[2], names[3], names[4]) : null;
    }

    @Override
    public void describe(String method, Object request, RequestActivity activity) {
        Consumer<ConfigNamespace> read = namespace -> activity.read(NameKind.CONFIG, pathOf(namespace));
        Consumer<ConfigNamespace> write = namespace -> activity.write(NameKind.CONFIG, pathOf(namespace));
        switch (request) {
            case GetConfigRequest get -> read.accept(get.getNamespace());
            case DescribeNamespaceRequest describe -> read.accept(describe.getNamespace());
            case ConfigHistoryRequest history -> read.accept(history.getNamespace());
            case PublishConfigRequest publish ->
                publish.getConfigsList().forEach(each -> write.accept(each.getNamespace()));
            case RollbackConfigRequest rollback ->
                rollback.getConfigsList().forEach(each -> write.accept(each.getNamespace()));
            case RemoveConfigRequest remove -> write.accept(remove.getNamespace());
            case StartCanaryRequest start -> write.accept(start.getNamespace());
            case ChangeCanaryRequest change -> write.accept(change.getNamespace());
            case EndCanaryRequest end -> write.accept(end.getNamespace());
            case SaveDraftRequest save -> write.accept(save.getNamespace());
            case ReleaseDraftRequest release -> write.accept(release.getNamespace());
            case PutNamespaceSettingsRequest put -> write.accept(put.getNamespace());
            default -> {}
        }
    }

    /// Returns the paths of a client's namespace, and of the namespaces that its content comes from.
    public static Set<String> pathsOf(ClientConfig config) {
        Set<String> paths = new LinkedHashSet<>(List.of(pathOf(config.getNamespace())));
        config.getSourcesList().forEach(each -> paths.add(pathOf(each.getNamespace())));
        return paths;
    }

    /// Returns the name of a namespace in the views, without validating it.
    private static String pathOf(ConfigNamespace message) {
        return String.join(
                "/",
                orDefault(message.getOrganisation()),
                message.getApplication(),
                orDefault(message.getEnvironment()),
                orDefault(message.getCluster()),
                message.getName());
    }

    private static String orDefault(String name) {
        return name.isEmpty() ? NamespaceId.DEFAULT : name;
    }
}
