package io.althing.server.config;

import io.althing.platform.settings.PathSetting;
import io.althing.server.config.SettingSources.Given;
import io.althing.server.config.SettingSources.Source;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The raw values of a member's settings, before they are validated. [SettingSources] has the rules
/// for a setting that is given in several ways.
public final class Settings {
    private final ConfigErrors configErrors = new ConfigErrors();
    private final SettingSources sources;

    private Settings(List<String> arguments, Map<String, String> environment) throws UsageException {
        this.sources = new SettingSources(arguments, environment, configErrors);
    }

    /// Collects the settings from the flags, the environment and the configuration file. Unknown and
    /// contradicting settings are recorded as errors, which [ServerConfigParser] reports.
    ///
    /// @throws UsageException if a configuration file is given and cannot be read
    public static Settings read(List<String> arguments, Map<String, String> environment) throws UsageException {
        Settings settings = new Settings(arguments, environment);
        settings.checkEtcdOnly();
        return settings;
    }

    /// Returns the errors found so far. The code that parses the values adds its errors to the same
    /// object.
    ConfigErrors findings() {
        return configErrors;
    }

    /// Returns the variables and flags whose values do not apply, because etcd's rules let another
    /// source override them.
    public List<String> overridden() {
        return sources.overridden().stream().map(Given::place).distinct().toList();
    }

    String value(Setting setting) {
        return sources.merged().get(setting.flag) instanceof Given given ? given.value() : setting.defaultValue;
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
        return sources.merged().get(flag) instanceof Given given ? given.value() : null;
    }

    boolean isGiven(Setting setting) {
        return sources.merged().containsKey(setting.flag);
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
        SortedMap<String, String> ignored = new TreeMap<>();
        sources.merged().forEach((flag, given) -> {
            if (EtcdOnlyFlags.of(flag) != null) {
                ignored.put(flag, given.value());
            }
        });
        return ignored;
    }

    /// Returns the environment variables that start with `ETCD_` but are not settings. As etcd does,
    /// the member only logs them and still starts.
    public List<String> unknownVariables() {
        return sources.unknownVariables();
    }

    private void checkEtcdOnly() {
        ignoredFlags().forEach((name, value) -> {
            EtcdOnlyFlags.Flag flag = EtcdOnlyFlags.of(name);
            if (flag != null && !flag.refusal().isEmpty() && !flag.isIdle(value)) {
                configErrors.add("--" + flag.name() + " is not supported: " + flag.refusal());
            }
        });
    }

    /// Records an error if the member would start empty, because a setting that version 1.1 ignored
    /// now leads it away from its data.
    ///
    /// @param directory the data directory that the settings name
    void checkFormerDirectory(Path directory) {
        String former = formerDirectory();
        Path path = configErrors.parseOr(directory, () -> path(Setting.DATA_DIR, former));
        if (!former.isEmpty() && hasMember(path) && !hasMember(directory)) {
            configErrors.add("the settings name the data directory " + directory + ", which has no data, but " + former
                    + " has: versions up to 1.1 used that directory with these settings. Set data-dir to it, or move"
                    + " it away to start without data");
        }
    }

    /// Returns the data directory that version 1.1 chose, if that can differ; otherwise an empty
    /// text. It ignored everything beside a file, and the flag in its systemd unit, which is now
    /// `ETCD_DATA_DIR`, overrode `ALTHING_DATA_DIR`.
    private String formerDirectory() {
        if (!value(Setting.CONFIG_FILE).isEmpty()) {
            String name = isFrom(Source.FILE, Setting.NAME) ? value(Setting.NAME) : Setting.NAME.defaultValue;
            return isFrom(Source.FILE, Setting.DATA_DIR) ? "" : name + ".etcd";
        }
        return sources.overridden().stream()
                .filter(each -> each.place().equals("ETCD_DATA_DIR") && isFrom(Source.VARIABLE, Setting.DATA_DIR))
                .map(Given::value)
                .findFirst()
                .orElse("");
    }

    private boolean isFrom(Source source, Setting setting) {
        return sources.merged().get(setting.flag) instanceof Given given && given.source() == source;
    }

    private static boolean hasMember(Path directory) {
        return Files.exists(directory.resolve("identity"));
    }
}
