/// Terraform's state format, the journal of an apply, and the place where both are kept.
@NullMarked
package io.althing.stacks.state;

import org.jspecify.annotations.NullMarked;
