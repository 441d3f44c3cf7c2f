/// Terraform's state format, the journal of an apply, and the interface of the backend that stores
/// both.
@NullMarked
package io.althing.stacks.state;

import org.jspecify.annotations.NullMarked;
