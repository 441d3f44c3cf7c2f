/// Tasks and actors, beside Ray's Java workers.
@NullMarked
package io.althing.bench.tasks;

import org.jspecify.annotations.NullMarked;
