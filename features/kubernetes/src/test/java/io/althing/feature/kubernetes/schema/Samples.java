package io.althing.feature.kubernetes.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.body.RequestBodies;
import io.althing.feature.kubernetes.object.ApiStatusException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletionException;

/// Makes objects for tests from YAML.
public final class Samples {
    private Samples() {}

    public static JsonNode yaml(String text) {
        return RequestBodies.yaml(text.getBytes(StandardCharsets.UTF_8), _ -> {});
    }

    public static ObjectNode object(String yaml) {
        return (ObjectNode) yaml(yaml);
    }

    /// Returns the code and the message with which a call is refused.
    public static String refusal(Runnable call) {
        try {
            call.run();
        } catch (ApiStatusException | CompletionException e) {
            var status = (ApiStatusException) (e instanceof CompletionException ? e.getCause() : e);
            return status.code() + " " + status.getMessage();
        }
        throw new AssertionError("the call was not refused");
    }
}
