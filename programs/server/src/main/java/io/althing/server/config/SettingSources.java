package io.althing.server.config;

import io.althing.api.mapping.Spelling;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Reads a member's variables, flags and configuration file, and merges them into one value for
/// each setting.
///
/// No source takes precedence: two different values for one setting are an error, because the
/// operator relies on the one that would be ignored. There are three exceptions:
///
/// - The `ETCD_` variables of etcd's own settings are defaults. Every other source overrides them,
///   and as in etcd, they are not used at all beside a configuration file.
/// - If one of etcd's own flags is repeated, its last value applies, as in etcd.
/// - Every other source overrides `ALTHING_SECRET_KEYS`, which may be meant for `ctl`.
final class SettingSources {
    private static final String ALTHING_PREFIX = "ALTHING_";
    private static final String ETCD_PREFIX = "ETCD_";

    /// In version 1.1, this variable turned on the rules that now always apply.
    private static final String STRICT = "ALTHING_STRICT_VARIABLES";

    /// Matches the names, without their prefix, of the variables that other programs read or set:
    /// the launcher, `ctl`, agents, the SDKs with their Spring properties, and installation scripts.
    private static final Pattern OF_OTHER_PROGRAMS = Pattern.compile(String.join(
            "|",
            "JAVA_HOME|JVM_OPTIONS|PLUGINS|HOME|VERSION|UNSUPPORTED_ARCH",
            "ENDPOINTS|CONTEXT|USER(NAME)?|PASSWORD|(ACCESS_|AGENT_)?TOKEN|LOCK|ELECTION|CONTAINER",
            "PROVIDER_LAUNCHER|FROM_(DATABASE_)?PASSWORD|(TASKS|SSL)_.+"));

    /// Matches the variables that Kubernetes sets in every container for each Service, with their
    /// values, such as `ETCD_SERVICE_HOST=10.0.0.1`.
    private static final Pattern OF_SERVICES =
            Pattern.compile("(\\w*_)?(SERVICE_(HOST|PORT\\w*)=.*|PORT_\\d+_\\w+=.*|PORT=\\w+://.*)");

    /// A prefix that some flags had in etcd 3.5 and have lost since. Flags are accepted with or
    /// without it.
    private static final String EXPERIMENTAL_PREFIX = "experimental-";

    enum Source {
        /// An `ETCD_` variable for one of etcd's own settings.
        ETCD_VARIABLE,
        VARIABLE,
        FLAG,
        FILE
    }

    /// One value that the operator has given.
    ///
    /// @param flag the name of the setting, without dashes
    /// @param place where the value stands, for messages, such as `ALTHING_NAME` or `--name`
    record Given(String flag, String value, Source source, String place) {
        private boolean yieldsTo(Given later) {
            return source == Source.ETCD_VARIABLE
                    || place.equals("ALTHING_SECRET_KEYS")
                    || source == Source.FLAG && later.source == Source.FLAG && Setting.isOfEtcd(flag);
        }

        private boolean agreesWith(Given other) {
            return normalValue().equals(other.normalValue());
        }

        /// Returns the value without the differences of spelling that switches and lists allow.
        private String normalValue() {
            if (isSwitch(flag) && value.matches("true|TRUE|True|t|T|1")) {
                return "true";
            }
            return isSwitch(flag) && EtcdOnlyFlags.isFalse(value) ? "false" : value.replace(", ", ",");
        }
    }

    private final ConfigErrors errors;

    /// All values, in the order of their [Source].
    private final List<Given> given = new ArrayList<>();

    private final SortedMap<String, Given> merged = new TreeMap<>();
    private final List<String> unknownVariables = new ArrayList<>();

    /// Reads all sources. Unknown and contradicting settings are recorded in `errors`.
    ///
    /// @throws UsageException if a configuration file is given and cannot be read
    SettingSources(List<String> arguments, Map<String, String> environment, ConfigErrors errors) throws UsageException {
        this.errors = errors;
        readVariables(environment, ETCD_PREFIX);
        readVariables(environment, ALTHING_PREFIX);
        readFlags(arguments);
        String file = given.stream()
                .filter(each -> each.flag.equals(Setting.CONFIG_FILE.flag))
                .map(Given::value)
                .reduce("", (_, later) -> later);
        if (!file.isEmpty()) {
            readFile(file);
        }
        given.stream()
                .filter(each -> file.isEmpty()
                        || each.source != Source.ETCD_VARIABLE
                        || each.flag.equals(Setting.CONFIG_FILE.flag))
                .forEach(this::merge);
    }

    /// Returns the values that apply, by the name of their flag.
    SortedMap<String, Given> merged() {
        return merged;
    }

    /// Returns the values that do not apply, because one of the exceptions allows that.
    List<Given> overridden() {
        return given.stream()
                .filter(each -> !(merged.get(each.flag) instanceof Given used && used.agreesWith(each)))
                .toList();
    }

    /// Returns the `ETCD_` variables that are not settings.
    List<String> unknownVariables() {
        return List.copyOf(unknownVariables);
    }

    private void merge(Given later) {
        Given earlier = merged.put(later.flag, later);
        if (earlier == null || earlier.agreesWith(later) || earlier.yieldsTo(later)) {
            return;
        }
        // The message omits the values, because some are passwords.
        errors.add(
                earlier.place.equals(later.place)
                        ? later.place + " is given twice: give it once, with commas between the items of a list"
                        : earlier.place + " and " + later.place + " have different values: remove one of them");
    }

    private void readVariables(Map<String, String> environment, String prefix) {
        // Sort the variables, so that messages do not depend on the order of the environment.
        new TreeMap<>(environment).forEach((variable, value) -> {
            // An empty variable counts as absent, as in etcd.
            if (variable.startsWith(prefix) && !value.isEmpty()) {
                readVariable(prefix, variable.substring(prefix.length()), value);
            }
        });
    }

    private void readVariable(String prefix, String name, String value) {
        String variable = prefix + name;
        String flag = withoutExperimentalPrefix(Setting.flagOf(name));
        if (isKnown(flag)) {
            boolean isOfEtcd = prefix.equals(ETCD_PREFIX) && Setting.isOfEtcd(flag);
            given.add(new Given(flag, value, isOfEtcd ? Source.ETCD_VARIABLE : Source.VARIABLE, variable));
        } else if (variable.equals(STRICT)) {
            if (!Boolean.parseBoolean(value)) {
                errors.add(STRICT + " cannot be turned off, because no variable is ignored any more: remove it");
            }
        } else if (!OF_OTHER_PROGRAMS.matcher(name).matches()
                && !OF_SERVICES.matcher(name + "=" + value).matches()) {
            if (prefix.equals(ETCD_PREFIX)) {
                unknownVariables.add(variable);
            } else {
                errors.add("unknown variable " + variable + advice(flag));
            }
        }
    }

    private static String advice(String unknownFlag) {
        return Spelling.nearest(unknownFlag, Setting.allFlags())
                .map(flag -> "; did you mean " + ALTHING_PREFIX
                        + flag.toUpperCase(Locale.ROOT).replace('-', '_') + "? Otherwise unset it")
                .orElse(": correct its name (see `althing serve --help`), or unset it");
    }

    private void readFlags(List<String> arguments) {
        for (int i = 0; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            if (!argument.startsWith("-")) {
                errors.add("unexpected argument " + argument + " (see `althing serve --help`)");
                continue;
            }
            String bare = argument.substring(argument.startsWith("--") ? 2 : 1);
            int equals = bare.indexOf('=');
            String flag = withoutExperimentalPrefix(equals < 0 ? bare : bare.substring(0, equals));
            boolean isLast = i + 1 == arguments.size();
            if (!isKnown(flag)) {
                errors.add(Setting.unknown("flag", "--" + flag, flag));
                // Skip the next argument as the value of the unknown flag, unless it is a flag itself.
                i += equals >= 0 || isLast || arguments.get(i + 1).startsWith("-") ? 0 : 1;
            } else if (equals >= 0) {
                addFlag(flag, bare.substring(equals + 1));
            } else if (isSwitch(flag)) {
                addFlag(flag, "true");
            } else if (isLast) {
                errors.add("flag --" + flag + " needs a value");
            } else {
                addFlag(flag, arguments.get(++i));
            }
        }
    }

    private void addFlag(String flag, String value) {
        String all = value;
        if (Setting.of(flag) instanceof Setting setting && setting.isRepeatable()) {
            for (Given earlier : List.copyOf(given)) {
                if (earlier.source == Source.FLAG && earlier.flag.equals(flag)) {
                    given.remove(earlier);
                    all = earlier.value + "," + value;
                }
            }
        }
        given.add(new Given(flag, all, Source.FLAG, "--" + flag));
    }

    private void readFile(String file) throws UsageException {
        SettingsFile.read(Settings.path(Setting.CONFIG_FILE, file)).forEach((name, value) -> {
            String flag = withoutExperimentalPrefix(name);
            if (isKnown(flag) && !flag.equals(Setting.CONFIG_FILE.flag)) {
                given.add(new Given(flag, value, Source.FILE, name + " in " + file));
            } else {
                errors.add(Setting.unknown("setting in " + file + ":", name, name));
            }
        });
    }

    private static String withoutExperimentalPrefix(String flag) {
        String bare = flag.startsWith(EXPERIMENTAL_PREFIX) ? flag.substring(EXPERIMENTAL_PREFIX.length()) : flag;
        return isKnown(bare) ? bare : flag;
    }

    private static boolean isKnown(String flag) {
        return Setting.of(flag) != null || ProtocolFlags.of(flag) != null || EtcdOnlyFlags.of(flag) != null;
    }

    private static boolean isSwitch(String flag) {
        return Setting.of(flag) instanceof Setting setting && setting.isSwitch()
                || ProtocolFlags.of(flag) instanceof ProtocolFlags.Flag ofProtocol && ofProtocol.isSwitch()
                || EtcdOnlyFlags.of(flag) instanceof EtcdOnlyFlags.Flag other && other.isSwitch();
    }
}
