package io.althing.feature.kubernetes.logs;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.object.ObjectJson;

/// Selects lines of a container's log.
///
/// @param isPrevious whether the run before the current one is meant
/// @param sinceMillis since 1970; 0 for all lines
/// @param tailLines [Long#MAX_VALUE] for all
/// @param limitBytes [Long#MAX_VALUE] for no limit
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
