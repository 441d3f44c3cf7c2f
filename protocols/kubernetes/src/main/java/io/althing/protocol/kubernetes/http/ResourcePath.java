package io.althing.protocol.kubernetes.http;

import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.platform.endpoint.UrlEncoding;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/// A parsed URL path below `/api` or `/apis`. Components that the path lacks are empty strings.
///
/// @param isWatch whether the path has the deprecated form `/watch/…`
public record ResourcePath(
        String group,
        String version,
        String namespace,
        String plural,
        String name,
        String subresource,
        boolean isWatch) {
    private static final Set<String> OF_NAMESPACE = Set.of("status", "finalize", "history", "restore");

    /// Parses a path.
    ///
    /// @param encoded the path as the client has sent it, still URL-encoded
    /// @throws IllegalArgumentException if an escape is malformed
    public static ResourcePath parse(String encoded) {
        var parts = new ArrayDeque<String>();
        Stream.of(encoded.split("/")).skip(1).map(UrlEncoding::path).forEach(parts::add);
        if (parts.stream().anyMatch(part -> part.isEmpty() || part.contains("/") || part.contains("\0"))) {
            throw ApiStatusException.badRequest("a part of the path is empty, or has an escaped slash or a zero byte");
        }
        String group = next(parts).equals("apis") ? next(parts) : "";
        String version = next(parts);
        boolean isWatch = parts.size() > 1 && parts.getFirst().equals("watch") && parts.remove("watch");
        String plural = next(parts);
        String name = next(parts);
        if (plural.equals("namespaces")
                && !parts.isEmpty()
                && !(group.isEmpty() && OF_NAMESPACE.contains(parts.getFirst()))) {
            return new ResourcePath(group, version, name, next(parts), next(parts), last(parts), isWatch);
        }
        return new ResourcePath(group, version, "", plural, name, last(parts), isWatch);
    }

    private static String next(ArrayDeque<String> parts) {
        return Objects.requireNonNullElse(parts.poll(), "");
    }

    /// Returns the subresource from the remaining segments. Only `proxy` may be followed by a
    /// further path, which is dropped.
    private static String last(ArrayDeque<String> parts) {
        return "proxy".equals(parts.peek()) ? "proxy" : String.join("/", parts);
    }

    public boolean isOf(ApiResource type) {
        return type.plural().equals(plural)
                && type.group().equals(group)
                && type.version().equals(version);
    }
}
