package io.althing.format.hcl.syntax;

import io.althing.format.hcl.Location;
import java.util.List;

/// `type "label" ... { body }`.
public record Block(String type, List<String> labels, Body body, Location at) {}
