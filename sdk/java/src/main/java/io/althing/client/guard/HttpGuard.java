package io.althing.client.guard;

import io.althing.client.error.StaleTokenException;
import java.net.http.HttpRequest;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Fencing between services: the caller sends its lock and fencing token in a header, and the
/// called service refuses a token that is smaller than one it has already seen.
///
/// ```
/// Althing-Fence: 1207; stock/42
/// ```
///
/// The tokens are kept in this object: after a restart the service knows none. Where that matters,
/// store them with the data, as [JdbcGuard] does.
public final class HttpGuard {
    public static final String HEADER = "Althing-Fence";

    private static final Pattern VALUE = Pattern.compile("(\\d{1,18}); ([\\x21-\\x7e]{1,1024})");

    private final Map<String, Long> greatest = new ConcurrentHashMap<>();

    /// Adds the header to a request.
    public static HttpRequest.Builder with(HttpRequest.Builder request, Fence fence) {
        return request.header(HEADER, value(fence));
    }

    /// Returns the header's value, for other HTTP clients.
    ///
    /// @throws IllegalArgumentException if the name contains anything but visible ASCII characters
    public static String value(Fence fence) {
        String value = fence.token() + "; " + fence.name();
        if (!VALUE.matcher(value).matches()) {
            throw new IllegalArgumentException(
                    "the name of a lock in a header must be visible ASCII: '" + fence.name() + "'");
        }
        return value;
    }

    /// Parses a header's value; empty if it is invalid.
    public static Optional<Fence> parse(String value) {
        Matcher matcher = VALUE.matcher(value);
        return matcher.matches()
                ? Optional.of(new Fence(matcher.group(2), Long.parseLong(matcher.group(1))))
                : Optional.empty();
    }

    /// Accepts a request unless a greater token of its lock was seen before. The work for the
    /// request must finish before a request with another token is accepted: hold a monitor around
    /// both, or use a transaction that stores the token, as [JdbcGuard] does. Otherwise a request
    /// that was accepted early and then delayed could take effect after requests of a later holder.
    ///
    /// @throws StaleTokenException if a greater token was seen: respond with 409 Conflict
    public void enter(Fence fence) {
        long seen = greatest.merge(fence.name(), fence.token(), Math::max);
        if (seen > fence.token()) {
            throw new StaleTokenException(
                    "token " + fence.token() + " of lock '" + fence.name() + "' is stale: " + seen + " has been seen",
                    null);
        }
    }
}
