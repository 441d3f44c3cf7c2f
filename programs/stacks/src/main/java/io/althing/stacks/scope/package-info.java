/// Evaluates the expressions of a configuration in each instance of its modules.
@NullMarked
package io.althing.stacks.scope;

import org.jspecify.annotations.NullMarked;
