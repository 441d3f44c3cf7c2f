package io.althing.feature.config.state;

import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.Release;
import java.util.List;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/// The configuration that one client receives for a namespace, after clusters, canaries and
/// inheritance have been resolved.
///
/// @param sources the releases that contribute: first the namespace's own, then those that it
///     inherits from. There is at least one. There are several only if all are properties files, or
///     if [ConfigReader#readAsItems] has found an empty file. For a canary, the file includes later
///     releases to all clients
/// @param version a text that changes whenever the file changes, so that a client can ask whether
///     its copy is current
/// @param revision the revision of the latest change that may affect the client: see
///     [ConfigReader#revision]
public record EffectiveConfig(List<Release> sources, String version, long revision) {
    public EffectiveConfig {
        sources = List.copyOf(sources);
    }

    /// Returns the namespace's own release or, if it has none, the nearest inherited release. This
    /// is the release that clients report.
    public Release release() {
        return sources.getFirst();
    }

    /// Returns the paths of the namespaces that contribute.
    public List<String> sourcePaths() {
        return sources.stream().map(release -> release.namespace().path()).toList();
    }

    /// Returns the file including all inherited items. The file is built anew on each call.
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

    /// Returns a copy in which `change` has been applied to each source, for example to decrypt its
    /// secrets.
    public EffectiveConfig map(UnaryOperator<Release> change) {
        return new EffectiveConfig(sources.stream().map(change).toList(), version, revision);
    }
}
