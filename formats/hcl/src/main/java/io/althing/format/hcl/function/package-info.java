/// The functions that expressions can call.
@NullMarked
package io.althing.format.hcl.function;

import org.jspecify.annotations.NullMarked;
