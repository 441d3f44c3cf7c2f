/// Planned changes, their text, and saved plans.
@NullMarked
package io.althing.stacks.plan;

import org.jspecify.annotations.NullMarked;
