package io.althing.feature.config.state;

import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.Release;
import java.util.List;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/// What a client gets for a namespace.
///
/// @param sources the releases that it consists of: that of the namespace first, then those that it
///     inherits from. At least one; only one unless all are properties. Each has the file that the
///     client gets, which for a canary includes later releases for all clients
/// @param version another one whenever the file is another one, for clients that ask whether theirs
///     is current
/// @param revision of the last change that concerns the client: see [ConfigReader#revision]
public record EffectiveConfig(List<Release> sources, String version, long revision) {
    public EffectiveConfig {
        sources = List.copyOf(sources);
    }

    /// The release of the namespace itself; that of its parent if it has none. Clients report it.
    public Release release() {
        return sources.getFirst();
    }

    /// The file with all inherited items. Builds it with each call.
    public NamespaceFile file() {
        var file = release().file();
        if (file.format() != FileFormat.PROPERTIES || sources.size() == 1) {
            return file;
        }
        var items = new TreeMap<String, String>();
        for (Release source : sources.reversed()) {
            items.putAll(PropertiesText.parse(source.file().text()));
        }
        return file.withText(PropertiesText.withItems(file.text(), items));
    }

    /// Returns this configuration with changed sources, such as with secrets in the clear.
    public EffectiveConfig map(UnaryOperator<Release> change) {
        return new EffectiveConfig(sources.stream().map(change).toList(), version, revision);
    }
}
