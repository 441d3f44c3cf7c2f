package io.althing.protocol.redis.sentinel;

import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The address at which Redis clients reach the named member.
public record RedisAddress(String member, String host, int port) {
    private static final Pattern FORM = Pattern.compile("([^=]+)=(?:([\\w.-]+)|\\[([\\p{XDigit}:.]+)]):(\\d{1,5})");

    /// Parses a comma-separated list of `NAME=host:port`. An empty string gives an empty list.
    public static List<RedisAddress> parseAll(String value) {
        return value.isEmpty()
                ? List.of()
                : Stream.of(value.split(",", -1)).map(RedisAddress::parse).toList();
    }

    private static RedisAddress parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("has \"" + text + "\" where NAME=host:port is expected");
        }
        return new RedisAddress(
                parts.group(1),
                Objects.requireNonNullElse(parts.group(2), parts.group(3)),
                Integer.parseInt(parts.group(4)));
    }
}
