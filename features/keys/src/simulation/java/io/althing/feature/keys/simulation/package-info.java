/// Simulates transactions over keys: the SDK, the handlers and the state machine, with three
/// clusters.
@NullMarked
package io.althing.feature.keys.simulation;

import org.jspecify.annotations.NullMarked;
