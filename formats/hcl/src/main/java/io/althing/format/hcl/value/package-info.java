/// HCL's values and types, their conversions, and their JSON forms.
@NullMarked
package io.althing.format.hcl.value;

import org.jspecify.annotations.NullMarked;
