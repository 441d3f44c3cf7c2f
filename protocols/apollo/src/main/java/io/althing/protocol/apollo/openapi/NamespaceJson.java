package io.althing.protocol.apollo.openapi;

import com.ctrip.framework.apollo.core.enums.ConfigFileFormat;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.NamespaceSettings;
import java.util.List;

/// The JSON form of a namespace in the open API, with the items of its draft.
record NamespaceJson(
        String appId,
        String clusterName,
        String namespaceName,
        String comment,
        String format,
        boolean isPublic,
        List<ItemRoutes.Item> items) {
    static NamespaceJson of(NamespaceId id, NamespaceFile file, NamespaceSettings settings) {
        return new NamespaceJson(
                id.application(),
                id.cluster(),
                id.name(),
                settings.description(),
                format(id, file.format()),
                settings.isPublic(),
                ItemRoutes.Item.all(file));
    }

    private static String format(NamespaceId id, FileFormat format) {
        var name = switch (format) {
            case PROPERTIES -> ConfigFileFormat.Properties;
            case YAML -> id.name().endsWith(".yml") ? ConfigFileFormat.YML : ConfigFileFormat.YAML;
            case JSON -> ConfigFileFormat.JSON;
            case XML -> ConfigFileFormat.XML;
            case TOML, HTML, TEXT -> ConfigFileFormat.TXT;
        };
        return name.getValue();
    }
}
