package io.althing.protocol.nacos.config;

import io.althing.feature.config.state.EffectiveConfig;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.ReleaseKind;
import io.althing.store.data.Digests;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// A configuration file in the form that Nacos' clients receive.
///
/// @param md5 the hexadecimal MD5 sum of the UTF-8 text. Clients compare it with the sum of their
///     own copy
/// @param type the file type, such as `yaml`
/// @param dataKey the key with which the client decrypts the text; empty if the client did not
///     encrypt it
/// @param lastModified the time of the release, in milliseconds since 1970
/// @param isBeta whether this is a canary release, which only some clients receive
/// @param revision the revision of this version of the file; it never decreases
public record NacosConfigFile(
        String text, String md5, String type, String dataKey, long lastModified, boolean isBeta, long revision) {
    static NacosConfigFile of(EffectiveConfig config) {
        NamespaceFile file = config.file();
        return new NacosConfigFile(
                file.text(),
                md5(file.text()),
                type(file),
                file.labels().getOrDefault(Publication.DATA_KEY, ""),
                config.release().note().millis(),
                config.release().kind() == ReleaseKind.CANARY,
                config.revision());
    }

    /// Returns the file type to report to Nacos' clients: the type that the publisher gave, or else
    /// the name of the format.
    public static String type(NamespaceFile file) {
        return file.labels().getOrDefault(Publication.TYPE, file.format().name().toLowerCase(Locale.ROOT));
    }

    /// Returns the fields that describe a file in lists, keyed by their names in Nacos' API.
    public static Map<String, String> fields(NamespaceFile file) {
        return new TreeMap<>(Map.of(
                "content", file.text(),
                "md5", md5(file.text()),
                "type", type(file),
                "appName", file.labels().getOrDefault(Publication.APP, ""),
                "encryptedDataKey", file.labels().getOrDefault(Publication.DATA_KEY, "")));
    }

    static String md5(String text) {
        byte[] digest = Digests.of("MD5").digest(text.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().formatHex(digest);
    }
}
