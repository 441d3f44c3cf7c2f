/// HCL's expressions, compared with OpenTofu's.
@NullMarked
package io.althing.compatibility.terraform.language;

import org.jspecify.annotations.NullMarked;
