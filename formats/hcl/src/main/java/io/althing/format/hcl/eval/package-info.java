/// Evaluates HCL's expressions.
@NullMarked
package io.althing.format.hcl.eval;

import org.jspecify.annotations.NullMarked;
