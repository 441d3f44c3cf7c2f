package io.althing.server.config;

import io.althing.api.mapping.Spelling;
import io.althing.platform.settings.PathSetting;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The raw values of a member's settings, before they are validated.
///
/// A flag takes precedence over an environment variable, which takes precedence over the default.
/// As in etcd, a configuration file replaces all flags and variables, unless [#STRICT] is set.
public final class Settings {
    private static final String ALTHING_PREFIX = "ALTHING_";
    private static final String ETCD_PREFIX = "ETCD_";

    /// If this variable is `true`, the `ALTHING_` variables add to a configuration file, and one that
    /// contradicts the file or is mistyped is refused. That is not the default, because version 1.0
    /// ignored such variables, and an upgrade must not change the meaning of a member's settings.
    private static final String STRICT = "ALTHING_STRICT_VARIABLES";

    /// Environment variables that start with `ALTHING_` or `ETCD_` but are not settings of a
    /// member.
    private static final List<String> OTHER_VARIABLES = List.of(
            "ALTHING_ENDPOINTS",
            "ALTHING_JAVA_HOME",
            "ALTHING_JVM_OPTIONS",
            "ALTHING_PLUGINS",
            STRICT,
            "ETCD_UNSUPPORTED_ARCH");

    /// Matches the variables that Kubernetes sets in every container for each Service, such as
    /// `ETCD_SERVICE_HOST`. They are not reported as unknown.
    private static final Pattern SERVICE = Pattern.compile("(.*_)?SERVICE_(HOST|PORT(_.*)?)|(.*_)?PORT(_\\d+_.*)?");

    /// A prefix that some flags had in etcd 3.5 and have lost since. Flags are accepted with or
    /// without it.
    private static final String EXPERIMENTAL_PREFIX = "experimental-";

    private final EnumMap<Setting, String> given = new EnumMap<>(Setting.class);
    private final TreeMap<String, String> ofProtocols = new TreeMap<>();
    private final TreeMap<String, String> etcdOnly = new TreeMap<>();
    private final TreeSet<String> unknownVariables = new TreeSet<>();
    private final ConfigErrors configErrors;

    /// The values of all three maps above, by the name of the flag.
    private final TreeMap<String, String> all = new TreeMap<>();

    private final TreeSet<String> replacedByFile = new TreeSet<>();

    private Settings(ConfigErrors configErrors) {
        this.configErrors = configErrors;
    }

    /// Collects the settings from the flags, the environment and the configuration file. Unknown
    /// settings are recorded as errors, which [ServerConfigParser] reports.
    ///
    /// @throws UsageException if a configuration file is given and cannot be read
    public static Settings read(List<String> arguments, Map<String, String> environment) throws UsageException {
        Settings settings = new Settings(new ConfigErrors());
        settings.fromEnvironment(environment);
        settings.fromFlags(arguments);
        String file = settings.value(Setting.CONFIG_FILE);
        if (!file.isEmpty()) {
            settings = settings.replacedBy(file, environment);
        }
        settings.checkEtcdOnly();
        return settings;
    }

    private Settings replacedBy(String file, Map<String, String> environment) throws UsageException {
        Settings merged = new Settings(configErrors);
        merged.unknownVariables.addAll(unknownVariables);
        merged.fromFile(file, SettingsFile.read(path(Setting.CONFIG_FILE, file)));
        variables(isStrict(environment) ? environment : Map.of(), ALTHING_PREFIX)
                .forEach((name, value) -> {
                    String flag = withoutExperimentalPrefix(Setting.flagOf(name));
                    if (merged.all.getOrDefault(flag, value).equals(value)) {
                        merged.set(flag, value);
                    } else if (!flag.equals("secret-keys")) {
                        // ALTHING_SECRET_KEYS may be meant for ctl, so the file overrides it with a warning.
                        configErrors.add(ALTHING_PREFIX + name + " and " + flag + " in " + file
                                + " have different values: remove one of them");
                    }
                });
        all.forEach((flag, value) -> {
            if (!value.equals(merged.all.get(flag)) && !flag.equals(Setting.CONFIG_FILE.flag)) {
                merged.replacedByFile.add(flag);
            }
        });
        return merged;
    }

    /// Returns the errors found so far. The code that parses the values adds its errors to the same
    /// object.
    ConfigErrors findings() {
        return configErrors;
    }

    /// Returns the names of the flags and variables that have no effect because of the file.
    public List<String> replacedByFile() {
        return List.copyOf(replacedByFile);
    }

    String value(Setting setting) {
        return given.getOrDefault(setting, setting.defaultValue);
    }

    /// Converts the value of a setting, or a text that is derived from that value, into a path.
    ///
    /// @throws UsageException if the text is not a valid path
    static Path path(Setting setting, String text) throws UsageException {
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            throw new UsageException(invalidPath(setting, e));
        }
    }

    /// Returns the error message for a setting that leads to an invalid path.
    static String invalidPath(Setting setting, InvalidPathException failure) {
        return "--" + setting.flag + " " + PathSetting.explain(failure);
    }

    boolean isTrue(Setting setting) throws UsageException {
        return switch (value(setting)) {
            case "true", "TRUE", "True", "t", "T", "1" -> true;
            case "false", "FALSE", "False", "f", "F", "0" -> false;
            case String other -> throw new UsageException("--" + setting.flag + " must be true or false, not " + other);
        };
    }

    /// Returns the value of a protocol's flag; null if none was given.
    @Nullable
    String protocolValue(String flag) {
        return ofProtocols.get(flag);
    }

    boolean isGiven(Setting setting) {
        return given.containsKey(setting);
    }

    List<String> list(Setting setting) {
        return Arrays.stream(value(setting).split(",", -1))
                .map(String::trim)
                .filter(each -> !each.isEmpty())
                .distinct()
                .toList();
    }

    /// Returns the flags of etcd that were given but have no effect, as a map from name to value.
    public SortedMap<String, String> ignoredFlags() {
        return Collections.unmodifiableSortedMap(etcdOnly);
    }

    /// Returns the environment variables that start with `ALTHING_` or `ETCD_` but are not
    /// settings. Other programs may need them, so the member only logs them and still starts.
    public List<String> unknownVariables() {
        return List.copyOf(unknownVariables);
    }

    private void fromEnvironment(Map<String, String> environment) {
        // ETCD_ is read first, so that ALTHING_ overrides it.
        for (String prefix : List.of(ETCD_PREFIX, ALTHING_PREFIX)) {
            variables(environment, prefix).forEach((name, value) -> {
                if (!set(Setting.flagOf(name), value) && !SERVICE.matcher(name).matches()) {
                    unknownVariable(prefix, name, isStrict(environment));
                }
            });
        }
    }

    /// Returns the variables with a prefix, by the rest of their names. They are sorted, so that
    /// messages do not depend on the order of the environment.
    private static SortedMap<String, String> variables(Map<String, String> environment, String prefix) {
        var found = new TreeMap<String, String>();
        environment.forEach((name, value) -> {
            // An empty variable counts as absent, as in etcd.
            if (name.startsWith(prefix) && !OTHER_VARIABLES.contains(name) && !value.isEmpty()) {
                found.put(name.substring(prefix.length()), value);
            }
        });
        return found;
    }

    private static boolean isStrict(Map<String, String> environment) {
        return Boolean.parseBoolean(environment.get(STRICT));
    }

    private void unknownVariable(String prefix, String name, boolean isStrict) {
        List<String> meant =
                Spelling.corrections(Setting.flagOf(name), Setting.allFlags().toList());
        if (isStrict && prefix.equals(ALTHING_PREFIX) && !meant.isEmpty()) {
            configErrors.add("unknown variable " + prefix + name + "; did you mean " + prefix
                    + meant.getFirst().toUpperCase(Locale.ROOT).replace('-', '_') + "?");
        } else {
            unknownVariables.add(prefix + name);
        }
    }

    private void fromFlags(List<String> arguments) {
        for (int i = 0; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            if (!argument.startsWith("-")) {
                configErrors.add("unexpected argument " + argument + " (see `althing serve --help`)");
                continue;
            }
            String bare = argument.substring(argument.startsWith("--") ? 2 : 1);
            int equals = bare.indexOf('=');
            String flag = equals < 0 ? bare : bare.substring(0, equals);
            boolean isLast = i + 1 == arguments.size();
            if (!isKnown(flag)) {
                configErrors.add(Setting.unknown("flag", "--" + flag, flag));
                // Skip the next argument as the value of the unknown flag, unless it is a flag itself.
                i += equals >= 0 || isLast || arguments.get(i + 1).startsWith("-") ? 0 : 1;
            } else if (equals >= 0) {
                set(flag, bare.substring(equals + 1));
            } else if (isSwitch(flag)) {
                set(flag, "true");
            } else if (isLast) {
                configErrors.add("flag --" + flag + " needs a value");
            } else {
                set(flag, arguments.get(++i));
            }
        }
    }

    private void fromFile(String file, Map<String, String> values) {
        for (Map.Entry<String, String> entry : values.entrySet()) {
            String name = entry.getKey();
            if (name.equals(Setting.CONFIG_FILE.flag) || !set(name, entry.getValue())) {
                configErrors.add(Setting.unknown("setting in " + file + ":", name, name));
            }
        }
    }

    /// Stores a value; returns false if there is no such flag.
    private boolean set(String flag, String value) {
        String name = withoutExperimentalPrefix(flag);
        Setting setting = Setting.of(name);
        if (setting != null) {
            given.put(setting, value);
        } else if (ProtocolFlags.of(name) != null) {
            ofProtocols.put(name, value);
        } else if (EtcdOnlyFlags.of(name) != null) {
            etcdOnly.put(name, value);
        } else {
            return false;
        }
        all.put(name, value);
        return true;
    }

    private void checkEtcdOnly() {
        for (Map.Entry<String, String> entry : etcdOnly.entrySet()) {
            EtcdOnlyFlags.Flag flag = EtcdOnlyFlags.of(entry.getKey());
            if (flag != null && !flag.refusal().isEmpty() && !flag.isIdle(entry.getValue())) {
                configErrors.add("--" + flag.name() + " is not supported: " + flag.refusal());
            }
        }
    }

    private static String withoutExperimentalPrefix(String flag) {
        String bare = flag.startsWith(EXPERIMENTAL_PREFIX) ? flag.substring(EXPERIMENTAL_PREFIX.length()) : flag;
        return isKnownBare(bare) ? bare : flag;
    }

    private static boolean isKnown(String flag) {
        return isKnownBare(withoutExperimentalPrefix(flag));
    }

    private static boolean isKnownBare(String flag) {
        return Setting.of(flag) != null || ProtocolFlags.of(flag) != null || EtcdOnlyFlags.of(flag) != null;
    }

    private static boolean isSwitch(String flag) {
        String name = withoutExperimentalPrefix(flag);
        Setting setting = Setting.of(name);
        ProtocolFlags.Flag ofProtocol = ProtocolFlags.of(name);
        EtcdOnlyFlags.Flag other = EtcdOnlyFlags.of(name);
        return setting != null && setting.isSwitch()
                || ofProtocol != null && ofProtocol.isSwitch()
                || other != null && other.isSwitch();
    }
}
