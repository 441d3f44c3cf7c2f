package io.althing.protocol.consul.filter;

import com.google.gson.JsonElement;
import io.althing.platform.program.Steps;

/// A parsed filter expression, which tests one JSON object.
interface Expression {
    boolean test(JsonElement object, Steps steps);
}
