package io.althing.protocol.consul.filter;

import com.google.gson.JsonElement;
import io.althing.platform.program.Steps;

/// A condition on one object.
interface Expression {
    boolean test(JsonElement object, Steps steps);
}
