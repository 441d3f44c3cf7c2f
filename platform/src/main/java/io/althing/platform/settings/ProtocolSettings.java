package io.althing.platform.settings;

import java.util.List;
import java.util.Map;

/// The values of one protocol's settings. The server checks them before the protocol starts.
///
/// @param declared all settings of the module
/// @param given the texts of those that an operator gave; the others have their defaults
public record ProtocolSettings(List<ProtocolSetting<?>> declared, Map<ProtocolSetting<?>, String> given) {
    public ProtocolSettings {
        declared = List.copyOf(declared);
        given = Map.copyOf(given);
    }

    /// @throws IllegalArgumentException if the module does not declare the setting, or if the value
    ///     is not valid, which the server rules out before it starts the protocol
    public <T> T get(ProtocolSetting<T> setting) {
        if (!declared.contains(setting)) {
            throw new IllegalArgumentException(
                    "setting " + setting.name() + " is missing in ProtocolModule.settings()");
        }
        return setting.parser().parse(given.getOrDefault(setting, setting.defaultValue()));
    }
}
