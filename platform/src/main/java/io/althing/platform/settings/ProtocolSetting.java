package io.althing.platform.settings;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Declares one setting of a protocol or a feature. For a protocol, the server adds the protocol's
/// name. For example, `max-connections` of `zookeeper` becomes:
///
/// - the flag `--zookeeper-max-connections`;
/// - the environment variable `ALTHING_ZOOKEEPER_MAX_CONNECTIONS`;
/// - the key `max-connections` under `zookeeper` in the configuration file.
///
/// Declare each setting as a constant of the module, because [ProtocolSettings#get] finds it by
/// identity.
///
/// @param name lower-case words with hyphens, without the name of the protocol
/// @param defaultValue the default, as an operator would write it; it must be valid. With `true` or
///     `false` the setting is a switch, which needs no value on the command line
/// @param description one line for `althing serve --help`, in lower case and with the unit
/// @param parser validates and converts a value
public record ProtocolSetting<T>(String name, String defaultValue, String description, Parser<T> parser) {
    /// Validates and converts the text of a setting.
    @FunctionalInterface
    public interface Parser<T> {
        /// Parses a value. This is called before the member starts and again at each
        /// [ProtocolSettings#get], so it must have no side effects.
        ///
        /// @throws IllegalArgumentException if the value is not valid. The server puts the name of
        ///     the flag in front of the message, so word it like `must be a number, not "x"`
        T parse(String value);
    }

    public ProtocolSetting {
        if (!name.matches("[a-z][a-z0-9]*(-[a-z0-9]+)*")) {
            throw new IllegalArgumentException("setting \"" + name + "\" is not in lower-case words with hyphens");
        }
    }

    public static ProtocolSetting<String> text(String name, String defaultValue, String description) {
        return new ProtocolSetting<>(name, defaultValue, description, value -> value);
    }

    /// Declares a setting for the path of a file. The default is empty, which means no file.
    public static ProtocolSetting<String> file(String name, String description) {
        return new ProtocolSetting<>(
                name, "", description, value -> PathSetting.parse(value).toString());
    }

    public static ProtocolSetting<Boolean> flag(String name, boolean defaultValue, String description) {
        return new ProtocolSetting<>(name, Boolean.toString(defaultValue), description, ProtocolSetting::parseFlag);
    }

    /// Declares a setting for a whole number from `min` to `max`, both inclusive.
    public static ProtocolSetting<Integer> number(String name, int defaultValue, int min, int max, String description) {
        return new ProtocolSetting<>(
                name, Integer.toString(defaultValue), description, value -> parseNumber(value, min, max));
    }

    /// Declares a setting for a duration.
    ///
    /// @param defaultValue the default in Go's notation, such as `10m` or `500ms`
    /// @param min the shortest valid duration
    public static ProtocolSetting<Duration> duration(
            String name, String defaultValue, Duration min, String description) {
        return new ProtocolSetting<>(name, defaultValue, description, value -> parseDuration(value, min));
    }

    /// Declares a setting for the URLs on which a protocol listens with TCP. `tcp://host:port` is
    /// unencrypted; `tls://host:port` uses the certificates of the client port. The default is
    /// `wellKnownPort` on loopback.
    ///
    /// @param wellKnownPort the port on which clients of this protocol usually expect a server
    public static ProtocolSetting<List<ListenUrl>> tcp(String name, int wellKnownPort, String description) {
        return new ProtocolSetting<>(name, "tcp://127.0.0.1:" + wellKnownPort, description, ListenUrl::parseTcp);
    }

    /// Declares a setting for the URLs on which a protocol listens with UDP, as `udp://host:port`.
    /// The default is `wellKnownPort` on loopback.
    ///
    /// @param wellKnownPort the port on which clients of this protocol usually expect a server
    public static ProtocolSetting<List<ListenUrl>> udp(String name, int wellKnownPort, String description) {
        return new ProtocolSetting<>(name, "udp://127.0.0.1:" + wellKnownPort, description, ListenUrl::parseUdp);
    }

    /// Compares by identity, which is enough because settings are constants. The default `equals`
    /// of a record would make the JVM generate code at every start.
    @Override
    public boolean equals(@Nullable Object other) {
        return this == other;
    }

    @Override
    public int hashCode() {
        return name.hashCode();
    }

    private static Boolean parseFlag(String value) {
        return switch (value) {
            case "true", "TRUE", "True", "t", "T", "1" -> true;
            case "false", "FALSE", "False", "f", "F", "0" -> false;
            default -> throw new IllegalArgumentException("must be true or false, not " + value);
        };
    }

    private static Integer parseNumber(String value, int min, int max) {
        try {
            int number = Integer.parseInt(value);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException _) {
            // The exception below reports the invalid value.
        }
        throw new IllegalArgumentException("must be a number from " + min + " to " + max + ", not \"" + value + "\"");
    }

    private static Duration parseDuration(String value, Duration min) {
        Duration duration;
        try {
            duration = GoDuration.parse(value);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("must be a duration such as 10m or 500ms, not " + value, e);
        }
        if (duration.compareTo(min) < 0) {
            throw new IllegalArgumentException("must be at least " + min.toMillis() + "ms, not " + value);
        }
        return duration;
    }
}
