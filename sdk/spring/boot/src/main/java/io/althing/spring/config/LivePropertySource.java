package io.althing.spring.config;

import io.althing.client.config.ConfigName;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.core.env.EnumerablePropertySource;

/// The values of one namespace, which change while the application runs.
final class LivePropertySource extends EnumerablePropertySource<ConfigName> implements OriginLookup<String> {
    private final ImportedConfigs owner;
    private volatile Map<String, Object> values = Map.of();
    private volatile boolean isReleased;

    /// The origin that the actuator endpoint `env` shows for a value.
    private record ConfigOrigin(ConfigName name) implements Origin {
        @Override
        public String toString() {
            return "Althing " + name.path();
        }
    }

    LivePropertySource(ConfigName name, ImportedConfigs owner) {
        super("althing:" + name.path(), name);
        this.owner = owner;
    }

    ImportedConfigs owner() {
        return owner;
    }

    Map<String, Object> values() {
        return values;
    }

    /// Replaces all values, and returns the previous ones.
    Map<String, Object> replace(Map<String, Object> others) {
        Map<String, Object> before = values;
        values = Map.copyOf(others);
        isReleased = true;
        return before;
    }

    /// Returns whether this source has ever received a file.
    boolean isReleased() {
        return isReleased;
    }

    @Override
    public String[] getPropertyNames() {
        return values.keySet().toArray(String[]::new);
    }

    @Override
    public @Nullable Object getProperty(String name) {
        return values.get(name);
    }

    @Override
    public @Nullable Origin getOrigin(String key) {
        return values.containsKey(key) ? new ConfigOrigin(getSource()) : null;
    }
}
