/// Compares the plans of `ctl stack` with those of OpenTofu, on generated configurations.
@NullMarked
package io.althing.compatibility.terraform.plans;

import org.jspecify.annotations.NullMarked;
