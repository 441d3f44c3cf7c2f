package io.althing.architecture.generated;

import io.althing.platform.ProtocolModule;
import io.althing.platform.ProtocolModules;
import io.althing.platform.settings.ProtocolPort;
import io.althing.platform.settings.ProtocolSetting;
import java.util.List;
import java.util.Locale;

/// A port with its protocol, and the names that the generated files derive from them.
record DeclaredPort(ProtocolModule protocol, ProtocolPort port) {
    /// Returns the protocols of this repository that an operator can turn on.
    static List<ProtocolModule> protocols() {
        return ProtocolModules.installed().stream()
                .filter(module ->
                        !module.isBuiltIn() && module.getClass().getName().startsWith("io.althing.protocol."))
                .toList();
    }

    static List<DeclaredPort> of(ProtocolModule protocol) {
        return protocol.ports().stream()
                .map(port -> new DeclaredPort(protocol, port))
                .toList();
    }

    static List<DeclaredPort> all() {
        return protocols().stream().flatMap(each -> of(each).stream()).toList();
    }

    /// Converts `nacos-grpc` to `NACOS_GRPC`.
    static String capitals(String name) {
        return name.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    String flag() {
        return flagOf(port.setting());
    }

    String flagOf(ProtocolSetting<?> setting) {
        return protocol.name() + "-" + setting.name();
    }

    /// Returns the flag without its words for listening, such as `nacos-grpc` or `dns-udp`.
    String shortFlag() {
        return flag().replaceAll("-listen|-urls", "");
    }

    String nameInKubernetes() {
        return port.name().isEmpty() ? shortFlag() : port.name();
    }

    int number() {
        return port.number();
    }

    String transport() {
        return port.isUdp() ? "udp" : "tcp";
    }

    /// Returns the port as Docker writes it, such as `8600/udp`.
    String inDocker() {
        return number() + (port.isUdp() ? "/udp" : "");
    }
}
