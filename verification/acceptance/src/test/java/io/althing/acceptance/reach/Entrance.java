package io.althing.acceptance.reach;

import io.althing.platform.ProtocolModules;
import io.althing.platform.settings.ProtocolPort;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// An address with which clients are configured: that of a member, or of something in front of the
/// members.
///
/// @param host a name or an IP address, without brackets
/// @param ports maps the usual port of a protocol to the port that clients dial
public record Entrance(String host, IntUnaryOperator ports) {
    static final int CLIENT_PORT = 2379;

    /// Returns an entrance at which every protocol has its usual port.
    public static Entrance at(String host) {
        return new Entrance(host, port -> port);
    }

    /// Returns the usual ports of all protocols of the server.
    public static List<Integer> usualPorts() {
        Stream<Integer> ofProtocols = ProtocolModules.installed().stream()
                .flatMap(module -> module.ports().stream())
                .map(ProtocolPort::number);
        return Stream.concat(Stream.of(CLIENT_PORT), ofProtocols).distinct().toList();
    }

    /// Returns the argument that describes this entrance to the probe.
    String argument() {
        return usualPorts().stream()
                .map(port -> port + "=" + ports.applyAsInt(port))
                .collect(Collectors.joining(",", host + ",", ""));
    }
}
