package io.althing.platform.settings;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A port of a protocol, and how clients are told about it. The Helm chart, the Compose file, the
/// image, the systemd settings and the launcher's list of protocols are generated from these
/// declarations: see docs/contribute/extending.md.
///
/// @param setting has the port's number and transport in its default value
/// @param name the name of the port in Kubernetes, at most 15 characters; empty to derive it from the flag
/// @param hint what `althing up` prints for this port, or null
/// @param variable the chart's environment variable for clients of this port, or null
/// @param memberAddresses the setting that takes `NAME=host:port` of all members, or null if clients
///     do not ask one member for the others
public record ProtocolPort(
        ProtocolSetting<List<ListenUrl>> setting,
        String name,
        @Nullable AddressFormat hint,
        @Nullable AddressFormat variable,
        @Nullable ProtocolSetting<?> memberAddresses) {
    /// How the addresses of several members are written for a client.
    ///
    /// @param label the text before the addresses, or the name of the variable
    /// @param scheme the text before each address, such as `http://`; may be empty
    /// @param separator the text between two addresses
    public record AddressFormat(String label, String scheme, String separator) {}

    public static ProtocolPort of(ProtocolSetting<List<ListenUrl>> setting) {
        return new ProtocolPort(setting, "", null, null, null);
    }

    public ProtocolPort named(String portName) {
        return new ProtocolPort(setting, portName, hint, variable, memberAddresses);
    }

    /// For example, `("apollo.meta=", "http://", ",")` prints `apollo.meta=http://a:8080,http://b:8080`.
    public ProtocolPort withHint(String label, String scheme, String separator) {
        return new ProtocolPort(setting, name, new AddressFormat(label, scheme, separator), variable, memberAddresses);
    }

    /// The chart replaces the scheme `http://` by `https://` if the protocol requires TLS.
    ///
    /// @param separator empty if clients take only one address, which is then that of the service
    public ProtocolPort withVariable(String label, String scheme, String separator) {
        return new ProtocolPort(setting, name, hint, new AddressFormat(label, scheme, separator), memberAddresses);
    }

    public ProtocolPort withMemberAddresses(ProtocolSetting<?> addresses) {
        return new ProtocolPort(setting, name, hint, variable, addresses);
    }

    public int number() {
        return defaultUrl().address().getPort();
    }

    public boolean isUdp() {
        return defaultUrl().transport() == ListenUrl.Transport.UDP;
    }

    private ListenUrl defaultUrl() {
        return setting.parser().parse(setting.defaultValue()).getFirst();
    }
}
