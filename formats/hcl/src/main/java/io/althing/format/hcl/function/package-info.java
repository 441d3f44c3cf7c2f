/// The built-in functions that HCL expressions can call. `Builtins` looks them up by name.
@NullMarked
package io.althing.format.hcl.function;

import org.jspecify.annotations.NullMarked;
