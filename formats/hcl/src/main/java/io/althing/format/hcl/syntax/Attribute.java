package io.althing.format.hcl.syntax;

import io.althing.format.hcl.Location;

/// An attribute in a file or block: `name = expression`.
public record Attribute(String name, Expr expression, Location at) {}
