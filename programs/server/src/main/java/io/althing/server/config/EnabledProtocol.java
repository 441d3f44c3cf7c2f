package io.althing.server.config;

import io.althing.platform.ProtocolModule;
import io.althing.platform.ProtocolModules;
import io.althing.platform.settings.ListenUrl;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A protocol that is enabled on this member, with its validated settings.
public record EnabledProtocol(ProtocolModule module, ProtocolSettings settings) {
    private static final String ALL = "all";
    private static final String WITHOUT = "-";

    /// Returns the built-in protocols and the protocols that `--protocols` enables, ordered by
    /// name. The value `all,-NAME` enables all protocols except NAME.
    ///
    /// @param portOffset the number that is added to each default port of a protocol
    static List<EnabledProtocol> of(
            Settings settings,
            List<String> names,
            AddressOptions shared,
            int portOffset,
            ServerTlsOptions tls,
            ConfigErrors configErrors) {
        checkNames(names, configErrors);
        List<EnabledProtocol> enabled = new ArrayList<>();
        for (ProtocolModule module : ProtocolModules.installed()) {
            Map<ProtocolSetting<?>, String> given = new LinkedHashMap<>();
            boolean isOn = module.isBuiltIn()
                    || names.contains(module.name())
                    || names.contains(ALL) && !names.contains(WITHOUT + module.name());
            for (ProtocolSetting<?> setting : module.settings()) {
                String flag = new ProtocolFlags.Flag(module, setting).name();
                String value = settings.protocolValue(flag);
                if (value == null
                        && isOn
                        && (portOffset != 0 || !shared.listen().isEmpty())) {
                    value = movedDefault(setting, shared, portOffset);
                }
                if (value != null && isOn) {
                    given.put(setting, value);
                } else if (value != null) {
                    configErrors.add("--" + flag + " is given, but the protocol is off: add " + module.name() + " to --"
                            + Setting.PROTOCOLS.flag);
                }
                check(setting, flag, value, configErrors);
            }
            if (isOn) {
                enabled.add(new EnabledProtocol(module, new ProtocolSettings(module.settings(), given)));
            }
        }
        // Check combinations of settings only if each setting is valid by itself.
        if (configErrors.size() == 0 && tls.clients() == null) {
            enabled.forEach(protocol -> protocol.checkUnencrypted(configErrors));
        }
        return enabled;
    }

    /// Returns the default value of a setting at the addresses of `--listen`, with `portOffset` added
    /// to each port. Returns null if the default value contains no listen URLs.
    private static @Nullable String movedDefault(ProtocolSetting<?> setting, AddressOptions shared, int portOffset) {
        String urls = listenUrls(setting.parser().parse(setting.defaultValue()))
                .flatMap(url -> shared.moved(url, portOffset))
                .collect(Collectors.joining(","));
        return urls.isEmpty() ? null : urls;
    }

    private static Stream<ListenUrl> listenUrls(Object value) {
        return value instanceof List<?> list
                ? list.stream().filter(ListenUrl.class::isInstance).map(ListenUrl.class::cast)
                : Stream.empty();
    }

    private void checkUnencrypted(ConfigErrors configErrors) {
        for (ListenUrl url : listenUrls()) {
            if (url.isEncrypted()) {
                configErrors.add("protocol " + name() + " listens on " + url + ", which needs the certificate for"
                        + " clients: give --cert-file and --key-file, or --auto-tls");
            }
        }
    }

    private static void checkNames(List<String> names, ConfigErrors configErrors) {
        List<String> known =
                ProtocolModules.installed().stream().map(ProtocolModule::name).toList();
        for (String name : names) {
            String without = name.startsWith(WITHOUT) ? name.substring(WITHOUT.length()) : name;
            if (!name.equals(ALL) && !known.contains(without)) {
                configErrors.add(
                        "--" + Setting.PROTOCOLS.flag + " has \"" + name + "\"; there are " + String.join(", ", known));
            }
        }
    }

    private static void check(
            ProtocolSetting<?> setting, String flag, @Nullable String value, ConfigErrors configErrors) {
        try {
            setting.parser().parse(value == null ? setting.defaultValue() : value);
        } catch (IllegalArgumentException e) {
            configErrors.add("--" + flag + " " + e.getMessage());
        }
    }

    public String name() {
        return module.name();
    }

    /// Returns all URLs that the protocol listens on, not including the shared client port.
    public List<ListenUrl> listenUrls() {
        return module.settings().stream()
                .flatMap(setting -> listenUrls(settings.get(setting)))
                .toList();
    }
}
