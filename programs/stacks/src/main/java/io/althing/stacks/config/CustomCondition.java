package io.althing.stacks.config;

import io.althing.format.hcl.syntax.Expr;

/// A block with a validation, a precondition or a postcondition.
public record CustomCondition(Expr condition, Expr message) {}
