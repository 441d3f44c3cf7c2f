/// The `http` backend of Terraform and OpenTofu.
@NullMarked
package io.althing.protocol.terraform;

import org.jspecify.annotations.NullMarked;
