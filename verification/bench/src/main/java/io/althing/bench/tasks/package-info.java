/// Compares Althing's tasks and actors with Ray's Java workers.
@NullMarked
package io.althing.bench.tasks;

import org.jspecify.annotations.NullMarked;
