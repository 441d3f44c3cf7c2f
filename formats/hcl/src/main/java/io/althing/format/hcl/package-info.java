/// HCL, the language of Terraform's files: syntax, values, expressions and functions.
@NullMarked
package io.althing.format.hcl;

import org.jspecify.annotations.NullMarked;
