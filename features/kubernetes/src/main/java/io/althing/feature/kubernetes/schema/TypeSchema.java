package io.althing.feature.kubernetes.schema;

import com.fasterxml.jackson.databind.JsonNode;

/// The schema of a value.
public record TypeSchema(JsonNode definition) {}
