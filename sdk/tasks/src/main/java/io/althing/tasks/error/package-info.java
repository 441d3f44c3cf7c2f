/// Exceptions that give more detail than Ray's own. Each extends one of Ray's exceptions, which a
/// portable program should catch instead.
@NullMarked
package io.althing.tasks.error;

import org.jspecify.annotations.NullMarked;
