/// Contains the replicated state of stacks: versions with their chunks, locks, journals, runs,
/// plans and drift reports.
@NullMarked
package io.althing.feature.stacks.state;

import org.jspecify.annotations.NullMarked;
