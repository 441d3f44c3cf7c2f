/// The replicated state of stacks: versions in chunks, locks, journals, runs, plans and drift.
@NullMarked
package io.althing.feature.stacks.state;

import org.jspecify.annotations.NullMarked;
