/// Terraform's states and locks, and the plans and runs of stacks.
@NullMarked
package io.althing.feature.stacks;

import org.jspecify.annotations.NullMarked;
