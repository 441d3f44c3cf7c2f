package io.althing.protocol.consul.filter;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.platform.program.Steps;

/// A parsed filter expression, which tests one JSON object.
interface Expression {
    boolean test(JsonNode object, Steps steps);
}
