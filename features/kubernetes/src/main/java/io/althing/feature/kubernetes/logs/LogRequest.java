package io.althing.feature.kubernetes.logs;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.object.ObjectJson;

/// A request for the log of a container, with the options of `kubectl logs`.
///
/// @param isPrevious whether to read the log of the previous run instead of the current one
/// @param sinceMillis the time of the oldest line to return, in milliseconds since 1970; 0 for all
///     lines
/// @param tailLines the number of lines to return from the end; [Long#MAX_VALUE] for all
/// @param limitBytes the maximum number of bytes to return; [Long#MAX_VALUE] for no limit
public record LogRequest(
        String podUid,
        String container,
        boolean follows,
        boolean isPrevious,
        boolean hasTimestamps,
        long sinceMillis,
        long tailLines,
        long limitBytes) {
    public static LogRequest parse(byte[] bytes) {
        JsonNode json = ObjectJson.parse(bytes);
        return new LogRequest(
                json.path("uid").asText(),
                json.path("container").asText(),
                json.path("follow").asBoolean(),
                json.path("previous").asBoolean(),
                json.path("timestamps").asBoolean(),
                json.path("sinceMillis").asLong(),
                json.path("tailLines").asLong(),
                json.path("limitBytes").asLong());
    }

    public byte[] bytes() {
        return ObjectJson.bytes(ObjectJson.object()
                .put("uid", podUid)
                .put("container", container)
                .put("follow", follows)
                .put("previous", isPrevious)
                .put("timestamps", hasTimestamps)
                .put("sinceMillis", sinceMillis)
                .put("tailLines", tailLines)
                .put("limitBytes", limitBytes));
    }
}
