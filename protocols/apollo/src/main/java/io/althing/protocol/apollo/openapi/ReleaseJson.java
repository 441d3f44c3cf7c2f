package io.althing.protocol.apollo.openapi;

import io.althing.feature.config.state.model.Release;
import io.althing.protocol.apollo.http.ApolloRequest;
import io.althing.protocol.apollo.http.Namespaces;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The JSON form of a release in the open API.
///
/// @param id the revision of the release
/// @param name the title of the release
record ReleaseJson(
        long id,
        String appId,
        String clusterName,
        String namespaceName,
        String name,
        String comment,
        Map<String, String> configurations,
        String dataChangeCreatedBy,
        String dataChangeCreatedTime,
        String dataChangeLastModifiedBy,
        String dataChangeLastModifiedTime) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSZ").withZone(ZoneOffset.UTC);

    /// The body of a request that creates a release.
    private record Body(
            @Nullable String releaseTitle, @Nullable String releaseComment) {}

    static ReleaseJson of(Release release) {
        var id = release.namespace();
        String user = release.note().user();
        String time = TIME.format(Instant.ofEpochMilli(release.note().millis()));
        String reason = release.note().reason();
        int titleEnd = reason.indexOf('\n');
        return new ReleaseJson(
                release.revision(),
                id.application(),
                id.cluster(),
                id.name(),
                titleEnd < 0 ? reason : reason.substring(0, titleEnd),
                titleEnd < 0 ? "" : reason.substring(titleEnd + 1),
                Namespaces.items(release.file()),
                user,
                time,
                user,
                time);
    }

    /// Returns the reason to store with a release: the title from the request, followed by its
    /// comment on the next lines.
    static String reason(ApolloRequest request) {
        var body = request.body(Body.class);
        String title = body.releaseTitle();
        if (title == null || title.isBlank()) {
            throw ApolloRequest.invalid("a release needs a releaseTitle");
        }
        String comment = body.releaseComment();
        return comment == null || comment.isBlank() ? title : title + "\n" + comment;
    }
}
