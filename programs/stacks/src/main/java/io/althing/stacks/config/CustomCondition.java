package io.althing.stacks.config;

import io.althing.format.hcl.syntax.Expr;

/// A `validation`, `precondition` or `postcondition` block.
public record CustomCondition(Expr condition, Expr message) {}
