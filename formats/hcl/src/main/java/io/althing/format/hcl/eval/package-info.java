/// Evaluates parsed HCL expressions to values. `Evaluator` is the entry point, and `Bindings`
/// supplies the values of the names that expressions refer to.
@NullMarked
package io.althing.format.hcl.eval;

import org.jspecify.annotations.NullMarked;
