package io.althing.stacks.plan;

import io.althing.format.hcl.value.Value;

/// The change of an output of the root module. An absent output is a null value.
public record OutputChange(String name, Value before, Value after) {}
