/// Background work of features. A feature implements `Controller` and declares it with a
/// `ControllerSpec`. The controller gets its clock, timers and I/O from a `ControllerContext`, so
/// the same code runs in a real member and in the simulator.
@NullMarked
package io.althing.platform.controller;

import org.jspecify.annotations.NullMarked;
