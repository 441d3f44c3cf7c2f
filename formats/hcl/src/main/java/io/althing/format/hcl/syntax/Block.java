package io.althing.format.hcl.syntax;

import io.althing.format.hcl.Location;
import java.util.List;

/// A block in a file or in another block: `type "label" ... { body }`.
public record Block(String type, List<String> labels, Body body, Location at) {}
