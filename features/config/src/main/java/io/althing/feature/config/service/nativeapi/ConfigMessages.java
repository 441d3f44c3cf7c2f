package io.althing.feature.config.service.nativeapi;

import io.althing.api.mapping.Mapping;
import io.althing.api.v1.ClientConfig;
import io.althing.api.v1.ConfigFile;
import io.althing.api.v1.ConfigFormat;
import io.althing.api.v1.ConfigNamespace;
import io.althing.api.v1.ConfigSource;
import io.althing.api.v1.ConfigStatus;
import io.althing.api.v1.StartCanaryRequest;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.EffectiveConfig;
import io.althing.feature.config.state.model.CanaryRule;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.NamespaceSettings;
import io.althing.feature.config.state.model.ReportStatus;
import io.althing.store.auth.Caller;
import java.util.TreeMap;
import java.util.TreeSet;

/// Converts between the configuration's model and the gRPC messages that several calls share.
/// Methods that read a message throw an [IllegalArgumentException] if the message is not valid.
final class ConfigMessages {
    private static final Mapping<ConfigFormat, FileFormat> FORMAT = Mapping.of(ConfigFormat.class, FileFormat.class);
    static final Mapping<ConfigStatus, ReportStatus> STATUS = Mapping.of(ConfigStatus.class, ReportStatus.class);
    static final Mapping<io.althing.api.v1.CanaryRule, CanaryRule> RULE =
            Mapping.of(io.althing.api.v1.CanaryRule.class, CanaryRule.class);
    private static final Mapping<FileFormat, ConfigFormat> FORMAT_MESSAGE =
            Mapping.of(FileFormat.class, ConfigFormat.class);
    static final Mapping<CanaryRule, io.althing.api.v1.CanaryRule> RULE_MESSAGE =
            Mapping.of(CanaryRule.class, io.althing.api.v1.CanaryRule.class);
    private static final Mapping<ConfigNamespace, NamespaceId> NAMESPACE =
            Mapping.of(ConfigNamespace.class, NamespaceId.class, ConfigMessages::namespace);
    static final Mapping<io.althing.api.v1.NamespaceSettings, NamespaceSettings> SETTINGS = Mapping.of(
                    io.althing.api.v1.NamespaceSettings.class, NamespaceSettings.class)
            .nullable("parent")
            .using(NAMESPACE);
    static final Mapping<StartCanaryRequest, ConfigOperation.StartCanary> START_CANARY = Mapping.of(
                    StartCanaryRequest.class, ConfigOperation.StartCanary.class)
            .compute("name", request -> canary(request.getName()))
            .compute("checkedSettings", _ -> 0L)
            .using(NAMESPACE, Mapping.of(ConfigFile.class, NamespaceFile.class, ConfigMessages::file));

    private ConfigMessages() {}

    static NamespaceId namespace(ConfigNamespace message) {
        return NamespaceId.checked(
                orDefault(message.getOrganisation()),
                message.getApplication(),
                orDefault(message.getEnvironment()),
                orDefault(message.getCluster()),
                message.getName());
    }

    private static String orDefault(String name) {
        return name.isEmpty() ? NamespaceId.DEFAULT : name;
    }

    static ConfigNamespace message(NamespaceId id) {
        return ConfigNamespace.newBuilder()
                .setOrganisation(id.organisation())
                .setApplication(id.application())
                .setEnvironment(id.environment())
                .setCluster(id.cluster())
                .setName(id.name())
                .build();
    }

    static NamespaceFile file(ConfigFile message) {
        var file = new NamespaceFile(
                FORMAT.apply(message.getFormat()), message.getText(), new TreeMap<>(message.getLabelsMap()));
        file.validate();
        return file;
    }

    /// Converts a file to its message.
    ///
    /// @param hasText whether to include the text; otherwise the message has only the format and
    ///     the labels
    static ConfigFile message(NamespaceFile file, boolean hasText) {
        return ConfigFile.newBuilder()
                .setFormat(FORMAT_MESSAGE.apply(file.format()))
                .setText(hasText ? file.text() : "")
                .putAllLabels(file.labels())
                .build();
    }

    /// Converts a client's description of itself. If the description has no IP address, the address
    /// of the connection is used.
    static ConfigClient client(io.althing.api.v1.ConfigClient message, Caller caller) {
        if (message.equals(io.althing.api.v1.ConfigClient.getDefaultInstance())) {
            return ConfigClient.NONE;
        }
        var origin = caller.origin();
        String ip = message.getIp().isEmpty() && origin != null ? origin.address() : message.getIp();
        return ConfigClient.checked(message.getId(), ip, message.getZone(), new TreeSet<>(message.getLabelsList()));
    }

    /// Converts the configuration that a client receives to its message.
    ///
    /// @param requested the namespace that the client requested; an inherited release belongs to
    ///     another namespace
    static ClientConfig message(NamespaceId requested, EffectiveConfig config) {
        var message = ClientConfig.newBuilder()
                .setNamespace(message(requested))
                .setRevision(config.revision())
                .setVersion(config.version())
                .setFile(message(config.file(), true));
        config.sources()
                .forEach(source -> message.addSources(ConfigSource.newBuilder()
                        .setNamespace(message(source.namespace()))
                        .setRelease(source.revision())));
        return message.build();
    }

    static String canary(String name) {
        return name.isEmpty() ? "canary" : name;
    }
}
