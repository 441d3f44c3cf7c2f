package io.althing.protocol.nacos.config;

import io.althing.feature.config.state.EffectiveConfig;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.ReleaseKind;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// A file as Nacos' clients get it.
///
/// @param md5 of the text in UTF-8, in hexadecimal digits: clients compare it with that of theirs
/// @param type such as `yaml`
/// @param dataKey with which the client decrypts the text; empty for none
/// @param lastModified in milliseconds since 1970
/// @param isBeta whether only some clients get it
/// @param revision only grows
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

    /// Returns the type that Nacos' clients are told.
    public static String type(NamespaceFile file) {
        return file.labels().getOrDefault(Publication.TYPE, file.format().name().toLowerCase(Locale.ROOT));
    }

    /// Returns what lists have of a file, by the names of Nacos' API.
    public static Map<String, String> fields(NamespaceFile file) {
        return new TreeMap<>(Map.of(
                "content", file.text(),
                "md5", md5(file.text()),
                "type", type(file),
                "appName", file.labels().getOrDefault(Publication.APP, ""),
                "encryptedDataKey", file.labels().getOrDefault(Publication.DATA_KEY, "")));
    }

    static String md5(String text) {
        try {
            byte[] digest = MessageDigest.getInstance("MD5").digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has MD5", e);
        }
    }
}
