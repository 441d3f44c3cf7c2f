package io.althing.feature.config.service.nativeapi;

import io.althing.api.v1.ClientConfig;
import io.althing.api.v1.ConfigFile;
import io.althing.api.v1.ConfigFormat;
import io.althing.api.v1.ConfigNamespace;
import io.althing.api.v1.ConfigSource;
import io.althing.api.v1.ConfigStatus;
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
                format(message.getFormat()), message.getText(), new TreeMap<>(message.getLabelsMap()));
        file.validate();
        return file;
    }

    private static FileFormat format(ConfigFormat format) {
        return switch (format) {
            case PROPERTIES -> FileFormat.PROPERTIES;
            case YAML -> FileFormat.YAML;
            case JSON -> FileFormat.JSON;
            case TOML -> FileFormat.TOML;
            case XML -> FileFormat.XML;
            case HTML -> FileFormat.HTML;
            case TEXT -> FileFormat.TEXT;
            case UNRECOGNIZED -> throw new IllegalArgumentException("unknown file format: upgrade the server");
        };
    }

    private static ConfigFormat message(FileFormat format) {
        return switch (format) {
            case PROPERTIES -> ConfigFormat.PROPERTIES;
            case YAML -> ConfigFormat.YAML;
            case JSON -> ConfigFormat.JSON;
            case TOML -> ConfigFormat.TOML;
            case XML -> ConfigFormat.XML;
            case HTML -> ConfigFormat.HTML;
            case TEXT -> ConfigFormat.TEXT;
        };
    }

    /// Converts a file to its message.
    ///
    /// @param hasText whether to include the text; otherwise the message has only the format and
    ///     the labels
    static ConfigFile message(NamespaceFile file, boolean hasText) {
        return ConfigFile.newBuilder()
                .setFormat(message(file.format()))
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

    static io.althing.api.v1.ConfigClient message(ConfigClient client) {
        return io.althing.api.v1.ConfigClient.newBuilder()
                .setId(client.id())
                .setIp(client.ip())
                .setZone(client.zone())
                .addAllLabels(client.labels())
                .build();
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

    static CanaryRule rule(io.althing.api.v1.CanaryRule message) {
        return new CanaryRule(
                new TreeSet<>(message.getIpsList()),
                new TreeSet<>(message.getLabelsList()),
                new TreeSet<>(message.getZonesList()),
                message.getPercent());
    }

    static io.althing.api.v1.CanaryRule message(CanaryRule rule) {
        return io.althing.api.v1.CanaryRule.newBuilder()
                .addAllIps(rule.ips())
                .addAllLabels(rule.labels())
                .addAllZones(rule.zones())
                .setPercent(rule.percent())
                .build();
    }

    static NamespaceSettings settings(io.althing.api.v1.NamespaceSettings message) {
        return new NamespaceSettings(
                message.getDescription(),
                message.getPublic(),
                message.hasParent() ? namespace(message.getParent()) : null,
                message.getApprovals(),
                message.getReleasesKept(),
                message.getSchema());
    }

    static io.althing.api.v1.NamespaceSettings message(NamespaceSettings settings) {
        var message = io.althing.api.v1.NamespaceSettings.newBuilder()
                .setDescription(settings.description())
                .setPublic(settings.isPublic())
                .setApprovals(settings.approvals())
                .setReleasesKept(settings.releasesKept())
                .setSchema(settings.schema());
        var parent = settings.parent();
        return parent == null
                ? message.build()
                : message.setParent(message(parent)).build();
    }

    static ReportStatus status(ConfigStatus status) {
        return switch (status) {
            case SENT -> ReportStatus.SENT;
            case APPLIED -> ReportStatus.APPLIED;
            case REFUSED -> ReportStatus.REFUSED;
            case UNHEALTHY -> ReportStatus.UNHEALTHY;
            case UNRECOGNIZED -> throw new IllegalArgumentException("unknown status in the report: upgrade the server");
        };
    }

    static ConfigStatus message(ReportStatus status) {
        return switch (status) {
            case SENT -> ConfigStatus.SENT;
            case APPLIED -> ConfigStatus.APPLIED;
            case REFUSED -> ConfigStatus.REFUSED;
            case UNHEALTHY -> ConfigStatus.UNHEALTHY;
        };
    }
}
