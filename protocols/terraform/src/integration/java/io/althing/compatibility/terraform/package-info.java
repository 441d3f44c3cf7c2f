/// Terraform, OpenTofu and their providers, run against Althing.
@NullMarked
package io.althing.compatibility.terraform;

import org.jspecify.annotations.NullMarked;
