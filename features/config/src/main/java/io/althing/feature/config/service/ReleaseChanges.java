package io.althing.feature.config.service;

import io.althing.feature.config.state.ConfigModule;
import io.althing.feature.config.state.ConfigPermission;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.Release;
import io.althing.platform.history.ChangeSource;
import io.althing.platform.search.NameSource.Scope;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Explains releases for the list of recent changes.
public final class ReleaseChanges implements ChangeSource {
    @Override
    public String kind() {
        return "config";
    }

    @Override
    public int keyspace() {
        return ConfigModule.NUMBER;
    }

    @Override
    public @Nullable Subject describe(Scope scope, Bytes key, long revision) {
        NamespaceId namespace = ConfigReader.namespaceOfRelease(key);
        if (!scope.may(ConfigRights.toRead(ConfigPermission.RELEASES, namespace))
                || !(scope.keys(keyspace()).version(key, revision) instanceof KeyValue row)) {
            return null;
        }
        Release release = ConfigReader.releaseOf(row);
        String reason = release.note().reason();
        String detail = release.kind().name().toLowerCase(Locale.ROOT) + (reason.isEmpty() ? "" : ": " + reason);
        return new Subject(
                Bytes.utf8(namespace.path()), "", detail, ConfigPermission.RELEASES.environmentKey(namespace));
    }
}
