/// Turns arguments, results and functions into bytes and back, for allowed classes only.
@NullMarked
package io.althing.tasks.serial;

import org.jspecify.annotations.NullMarked;
