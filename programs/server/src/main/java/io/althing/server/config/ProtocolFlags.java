package io.althing.server.config;

import io.althing.platform.ProtocolModule;
import io.althing.platform.ProtocolModules;
import io.althing.platform.settings.ProtocolSetting;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The flags of all protocol modules, whether their protocols are on or off.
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

    /// In the order of the modules and of their settings.
    public static Collection<Flag> all() {
        return Collections.unmodifiableCollection(BY_NAME.values());
    }

    static @Nullable Flag of(String name) {
        return BY_NAME.get(name);
    }

    /// Whether a key of the configuration file holds the settings of a protocol.
    static boolean isSection(String key) {
        return ProtocolModules.installed().stream()
                .anyMatch(module -> !module.isBuiltIn() && module.name().equals(key));
    }
}
