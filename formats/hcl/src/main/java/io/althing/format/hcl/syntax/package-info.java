/// The parser of HCL and its syntax tree.
@NullMarked
package io.althing.format.hcl.syntax;

import org.jspecify.annotations.NullMarked;
