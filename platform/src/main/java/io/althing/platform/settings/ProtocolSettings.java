package io.althing.platform.settings;

import java.util.List;
import java.util.Map;

/// The values of the settings of one protocol, or of the features. The server validates them before
/// the protocol starts.
///
/// @param declared all settings that the module declares
/// @param given the texts of the settings that the operator has set; the others have their defaults
public record ProtocolSettings(List<ProtocolSetting<?>> declared, Map<ProtocolSetting<?>, String> given) {
    public ProtocolSettings {
        declared = List.copyOf(declared);
        given = Map.copyOf(given);
    }

    /// Returns the parsed value of a setting, or its default.
    ///
    /// @throws IllegalArgumentException if the module does not declare the setting. An invalid
    ///     value would throw too, but the server has ruled that out before it starts the protocol
    public <T> T get(ProtocolSetting<T> setting) {
        if (!declared.contains(setting)) {
            throw new IllegalArgumentException(
                    "setting " + setting.name() + " is missing in ProtocolModule.settings()");
        }
        return setting.parser().parse(given.getOrDefault(setting, setting.defaultValue()));
    }
}
