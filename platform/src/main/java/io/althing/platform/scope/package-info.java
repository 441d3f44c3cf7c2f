/// Measures the processor time and the memory that the work for a request really takes, and cancels
/// work that takes too much.
@NullMarked
package io.althing.platform.scope;

import org.jspecify.annotations.NullMarked;
