package io.althing.platform.settings;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Declares a port of a protocol, and how clients learn its address. The Helm chart, the Compose
/// file, the image, the systemd settings and the launcher's list of protocols are generated from
/// these declarations: see docs/contribute/extending.md.
///
/// @param setting the setting that opens the port; its default value gives the port's number and
///     transport
/// @param name the name of the port in Kubernetes, at most 15 characters; empty to derive it from
///     the flag
/// @param hint what `althing up` prints for this port, or null
/// @param variable the chart's environment variable for clients of this port, or null
/// @param memberAddresses the setting that takes `NAME=host:port` of all members, or null if
///     clients do not ask one member for the others
/// @param ownAddress the setting that overrides `--advertise` with a `host:port`, or null
public record ProtocolPort(
        ProtocolSetting<List<ListenUrl>> setting,
        String name,
        @Nullable AddressFormat hint,
        @Nullable AddressFormat variable,
        @Nullable ProtocolSetting<?> memberAddresses,
        @Nullable ProtocolSetting<String> ownAddress) {
    /// The format in which a client expects the list of the members' addresses.
    ///
    /// @param label the text before the addresses, or the name of the variable
    /// @param scheme the text before each address, such as `http://`; may be empty
    /// @param separator the text between two addresses
    public record AddressFormat(String label, String scheme, String separator) {}

    public static ProtocolPort of(ProtocolSetting<List<ListenUrl>> setting) {
        return new ProtocolPort(setting, "", null, null, null, null);
    }

    public ProtocolPort named(String portName) {
        return new ProtocolPort(setting, portName, hint, variable, memberAddresses, ownAddress);
    }

    /// Returns a copy with the hint that `althing up` prints. For example, `("apollo.meta=",
    /// "http://", ",")` prints `apollo.meta=http://a:8080,http://b:8080`.
    public ProtocolPort withHint(String label, String scheme, String separator) {
        return new ProtocolPort(
                setting, name, new AddressFormat(label, scheme, separator), variable, memberAddresses, ownAddress);
    }

    /// Returns a copy with the environment variable that the Helm chart offers to clients. The
    /// chart replaces the scheme `http://` by `https://` if the protocol requires TLS.
    ///
    /// @param label the name of the variable
    /// @param separator the text between two addresses; empty if clients accept only one address,
    ///     which is then that of the Kubernetes service
    public ProtocolPort withVariable(String label, String scheme, String separator) {
        return new ProtocolPort(
                setting, name, hint, new AddressFormat(label, scheme, separator), memberAddresses, ownAddress);
    }

    public ProtocolPort withMemberAddresses(ProtocolSetting<?> addresses) {
        return new ProtocolPort(setting, name, hint, variable, addresses, ownAddress);
    }

    public ProtocolPort withOwnAddress(ProtocolSetting<String> address) {
        return new ProtocolPort(setting, name, hint, variable, memberAddresses, address);
    }

    /// Returns the name of the port in `--advertise`. It is the name of its flag without `listen`
    /// and `urls`, such as `nacos-grpc` for `--nacos-grpc-listen-urls`.
    public String label(String protocol) {
        return (protocol + "-" + setting.name()).replaceAll("-(listen|urls)\\b", "");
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
