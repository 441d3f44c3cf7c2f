package io.althing.platform.address;

import io.althing.platform.endpoint.ServerAddress;
import io.althing.platform.settings.ProtocolSetting;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Declares the settings with which an operator overrides `--advertise` for one protocol. These
/// settings existed before `--advertise`, and remain for compatibility. Do not add them to a new
/// protocol.
public final class AddressSettings {
    private AddressSettings() {}

    /// Declares a setting for the `host:port` of this member. Its default is empty.
    public static ProtocolSetting<String> ownAddress(String name, String description) {
        return new ProtocolSetting<>(name, "", description, value -> {
            if (!value.isEmpty() && hostAndPort(value) == null) {
                throw new IllegalArgumentException("must be host:port without a wildcard, not \"" + value + "\"");
            }
            return value;
        });
    }

    /// Declares a setting for `NAME=host:port` of all members; see [AdvertisedPort#withList].
    public static ProtocolSetting<Map<String, ServerAddress>> memberAddresses(String name, String description) {
        return new ProtocolSetting<>(name, "", description, AddressSettings::parseMembers);
    }

    private static Map<String, ServerAddress> parseMembers(String value) {
        var all = new LinkedHashMap<String, ServerAddress>();
        for (String entry : value.isEmpty() ? List.<String>of() : List.of(value.split(",", -1))) {
            int equals = entry.indexOf('=');
            ServerAddress address = hostAndPort(entry.substring(equals + 1));
            if (equals <= 0 || address == null || all.put(entry.substring(0, equals), address) != null) {
                throw new IllegalArgumentException(
                        "has \"" + entry + "\" where NAME=host:port with a new name is expected");
            }
        }
        return all;
    }

    /// Parses `host:port`. Returns null if the text lacks a part, or if the host is a wildcard.
    public static @Nullable ServerAddress hostAndPort(String text) {
        ServerAddress address = text.matches(".+:0*[1-9]\\d*") ? ServerAddress.ofAuthority("", text) : null;
        return address == null || ServerAddress.isWildcard(address.host()) ? null : address;
    }
}
