/// The configuration of a stack, as it is written in `.tf` files.
@NullMarked
package io.althing.stacks.config;

import org.jspecify.annotations.NullMarked;
