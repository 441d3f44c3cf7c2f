package io.althing.format.hcl.syntax;

import io.althing.format.hcl.Location;

/// `name = expression`.
public record Attribute(String name, Expr expression, Location at) {}
