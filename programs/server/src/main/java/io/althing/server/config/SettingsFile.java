package io.althing.server.config;

import io.althing.store.engine.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/// Reads a configuration file in YAML or JSON, whose keys are the names of flags.
///
/// Nested keys are converted to flag names. Settings may be nested under the name of a protocol,
/// and under the sections that etcd uses, such as `client-transport-security`,
/// `peer-transport-security` and `discovery-config`. A list becomes a comma-separated value.
public final class SettingsFile {
    private static final long BYTES_MAX = 1 << 20;
    private static final int ALIASES_MAX = 10;

    private SettingsFile() {}

    /// Returns flags and their values in the order of the file.
    ///
    /// @throws UsageException if the file cannot be read or does not hold settings
    public static Map<String, String> read(Path file) throws UsageException {
        try {
            if (Files.size(file) > BYTES_MAX) {
                throw new UsageException("config file " + file + " is longer than " + BYTES_MAX + " bytes");
            }
            return parse(file.toString(), Files.readString(file));
        } catch (IOException e) {
            throw new UsageException("cannot read config file " + file + ": " + FileErrors.explain(e));
        }
    }

    private static Map<?, ?> entries(String file, String text) throws UsageException {
        Object document;
        try {
            document = new Load(LoadSettings.builder()
                            .setLabel(file)
                            .setMaxAliasesForCollections(ALIASES_MAX)
                            .build())
                    .loadFromString(text);
        } catch (YamlEngineException e) {
            String message = String.valueOf(e.getMessage()).replace('\n', ' ');
            throw new UsageException("config file " + file + " is not valid YAML: " + message);
        }
        if (document instanceof Map<?, ?> entries) {
            return entries;
        }
        throw new UsageException("config file " + file + " must hold settings as `name: value`");
    }

    /// Parses the text of a configuration file into flags and their values.
    ///
    /// @param file the name of the file, which is used only in error messages
    static Map<String, String> parse(String file, String text) throws UsageException {
        Map<String, String> values = new LinkedHashMap<>();
        for (Map.Entry<?, ?> entry : entries(file, text).entrySet()) {
            String key = String.valueOf(entry.getKey());
            if (key.equals("client-transport-security") || key.equals("peer-transport-security")) {
                security(file, key, entry.getValue(), values);
            } else if (key.equals("discovery-config")) {
                discovery(file, section(file, key, entry.getValue()), values);
            } else if (key.equals("socket-options") && entry.getValue() instanceof Map<?, ?> options) {
                for (Map.Entry<?, ?> option : options.entrySet()) {
                    put(file, "socket-" + option.getKey(), option.getValue(), values);
                }
            } else if (ProtocolFlags.isSection(key) && entry.getValue() instanceof Map<?, ?> settings) {
                for (Map.Entry<?, ?> setting : settings.entrySet()) {
                    put(file, key + "-" + setting.getKey(), setting.getValue(), values);
                }
            } else {
                put(file, key, entry.getValue(), values);
            }
        }
        return values;
    }

    /// Returns the settings of a section, which may be empty.
    private static Map<?, ?> section(String file, String name, @Nullable Object nested) throws UsageException {
        return switch (nested) {
            case null -> Map.of();
            case Map<?, ?> entries -> entries;
            default -> throw new UsageException(name + " in " + file + " must hold settings as `name: value`");
        };
    }

    /// Adds the settings of etcd's section `discovery-config` to `values`, including those in its
    /// subsections `client`, `secure` and `auth`.
    private static void discovery(String file, Map<?, ?> entries, Map<String, String> values) throws UsageException {
        for (Map.Entry<?, ?> entry : entries.entrySet()) {
            String key = String.valueOf(entry.getKey());
            if (List.of("client", "secure", "auth").contains(key)) {
                discovery(file, section(file, key, entry.getValue()), values);
            } else {
                put(file, key.equals("username") ? "discovery-user" : "discovery-" + key, entry.getValue(), values);
            }
        }
    }

    private static void security(String file, String section, @Nullable Object nested, Map<String, String> values)
            throws UsageException {
        boolean isPeer = section.startsWith("peer");
        List<String> switchedOff = new ArrayList<>();
        for (Map.Entry<?, ?> entry : section(file, section, nested).entrySet()) {
            String flag = flag(isPeer, String.valueOf(entry.getKey()));
            // etcd's sample files list empty and false values, also under two names for one flag.
            if (Boolean.FALSE.equals(entry.getValue())) {
                switchedOff.add(flag);
            } else if (!"".equals(entry.getValue())) {
                put(file, flag, entry.getValue(), values);
            }
        }
        switchedOff.stream()
                .filter(flag -> Setting.of(flag) instanceof Setting setting && setting.isSwitch())
                .forEach(flag -> values.putIfAbsent(flag, "false"));
    }

    /// Returns the name of the flag for a key in `client-transport-security` or
    /// `peer-transport-security`.
    private static String flag(boolean isPeer, String key) {
        String flag = switch (key) {
            case "allowed-cn", "allowed-cns" -> isPeer ? "cert-allowed-cn" : "client-cert-allowed-cn";
            case "allowed-hostname", "allowed-hostnames" ->
                isPeer ? "cert-allowed-hostname" : "client-cert-allowed-hostname";
            case "crl-file" -> isPeer ? "crl-file" : "client-crl-file";
            default -> key;
        };
        return isPeer && !flag.startsWith("peer-") ? "peer-" + flag : flag;
    }

    private static void put(String file, String flag, Object value, Map<String, String> values) throws UsageException {
        if (value == null) {
            return;
        }
        String text = switch (value) {
            case List<?> list ->
                String.join(",", list.stream().map(String::valueOf).toList());
            case Map<?, ?> map when flag.equals("feature-gates") -> gates(map);
            case Map<?, ?> _ -> throw new UsageException(flag + " in " + file + " must be a single value or a list");
            default -> value.toString();
        };
        if (values.put(flag, text) != null) {
            throw new UsageException(flag + " is given twice in " + file);
        }
    }

    private static String gates(Map<?, ?> gates) {
        return String.join(
                ",",
                gates.entrySet().stream()
                        .map(gate -> gate.getKey() + "=" + gate.getValue())
                        .toList());
    }
}
