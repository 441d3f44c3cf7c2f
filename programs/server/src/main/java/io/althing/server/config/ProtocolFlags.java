package io.althing.server.config;

import io.althing.platform.ProtocolModule;
import io.althing.platform.ProtocolModules;
import io.althing.platform.settings.ProtocolSetting;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The flags of all installed protocol modules, including the protocols that are disabled.
public final class ProtocolFlags {
    private static final Map<String, Flag> BY_NAME = new LinkedHashMap<>();

    static {
        for (ProtocolModule module : ProtocolModules.installed()) {
            for (ProtocolSetting<?> setting : module.settings()) {
                Flag flag = new Flag(module, setting);
                if (Setting.of(flag.name()) != null || BY_NAME.put(flag.name(), flag) != null) {
                    throw new IllegalStateException("there are two flags --" + flag.name());
                }
            }
        }
    }

    public record Flag(ProtocolModule module, ProtocolSetting<?> setting) {
        public String name() {
            return module.isBuiltIn() ? setting.name() : module.name() + "-" + setting.name();
        }

        boolean isSwitch() {
            return setting.defaultValue().equals("true")
                    || setting.defaultValue().equals("false");
        }
    }

    private ProtocolFlags() {}

    /// Returns all flags, ordered by module and then in the order of each module's settings.
    public static Collection<Flag> all() {
        return Collections.unmodifiableCollection(BY_NAME.values());
    }

    static @Nullable Flag of(String name) {
        return BY_NAME.get(name);
    }

    /// Returns whether a key in the configuration file is the name of a protocol, under which that
    /// protocol's settings are nested.
    static boolean isSection(String key) {
        return ProtocolModules.installed().stream()
                .anyMatch(module -> !module.isBuiltIn() && module.name().equals(key));
    }
}
