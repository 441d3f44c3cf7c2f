/// Plans and applies Terraform's files with its providers.
@NullMarked
package io.althing.stacks;

import org.jspecify.annotations.NullMarked;
