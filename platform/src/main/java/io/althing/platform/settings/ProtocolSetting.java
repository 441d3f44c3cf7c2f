package io.althing.platform.settings;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One setting of a protocol module. The server adds the name of the protocol: `max-connections` of
/// `zookeeper` is the flag `--zookeeper-max-connections`, the variable
/// `ALTHING_ZOOKEEPER_MAX_CONNECTIONS` and the key `max-connections` under `zookeeper` in the
/// configuration file.
///
/// Declare each setting as a constant of the module: [ProtocolSettings#get] finds it by identity.
///
/// @param name lower-case words with hyphens, without the name of the protocol
/// @param defaultValue as an operator would write it; must be valid. `true` and `false` make the
///     setting a switch, which needs no value on a command line
/// @param description one line for `althing serve --help`, lower case, with the unit
/// @param parser checks and converts a value
public record ProtocolSetting<T>(String name, String defaultValue, String description, Parser<T> parser) {
    /// Converts the text that an operator gave.
    @FunctionalInterface
    public interface Parser<T> {
        /// Called by one thread, before the member starts; must not change anything.
        ///
        /// @throws IllegalArgumentException if the value is not valid. The message continues a
        ///     sentence that begins with the name of the flag: `must be a number, not "x"`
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

    public static ProtocolSetting<Boolean> flag(String name, boolean defaultValue, String description) {
        return new ProtocolSetting<>(name, Boolean.toString(defaultValue), description, ProtocolSetting::parseFlag);
    }

    /// @param min the least valid value
    /// @param max the greatest valid value
    public static ProtocolSetting<Integer> number(String name, int defaultValue, int min, int max, String description) {
        return new ProtocolSetting<>(
                name, Integer.toString(defaultValue), description, value -> parseNumber(value, min, max));
    }

    /// @param defaultValue in Go's notation, such as `10m` or `500ms`
    /// @param min the shortest valid duration
    public static ProtocolSetting<Duration> duration(
            String name, String defaultValue, Duration min, String description) {
        return new ProtocolSetting<>(name, defaultValue, description, value -> parseDuration(value, min));
    }

    /// URLs where the protocol listens with TCP: `tcp://host:port` without encryption,
    /// `tls://host:port` with the certificates of the client port. The default is a port on
    /// loopback.
    ///
    /// @param wellKnownPort where clients of this protocol look for a server
    public static ProtocolSetting<List<ListenUrl>> tcp(String name, int wellKnownPort, String description) {
        return new ProtocolSetting<>(name, "tcp://127.0.0.1:" + wellKnownPort, description, ListenUrl::parseTcp);
    }

    /// URLs where the protocol listens with UDP: `udp://host:port`. The default is a port on
    /// loopback.
    ///
    /// @param wellKnownPort where clients of this protocol look for a server
    public static ProtocolSetting<List<ListenUrl>> udp(String name, int wellKnownPort, String description) {
        return new ProtocolSetting<>(name, "udp://127.0.0.1:" + wellKnownPort, description, ListenUrl::parseUdp);
    }

    /// Settings are constants. To compare components, the JVM would generate code at each start.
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
            // Reported below.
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
