/// Typed state for features: tables of records, indexes, timers, pages, and the state machine that
/// applies operations to them. Deterministic.
@NullMarked
package io.althing.platform.state;

import org.jspecify.annotations.NullMarked;
