/// The replicated state of tasks and actors. Deterministic.
@NullMarked
package io.althing.feature.tasks.state;

import org.jspecify.annotations.NullMarked;
