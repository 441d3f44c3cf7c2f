/// The tables of the state machine, with their keys and values.
@NullMarked
package io.althing.feature.messaging.state.entry;

import org.jspecify.annotations.NullMarked;
